use std::{convert::Infallible, fs};
use tonic::transport::{Certificate, Channel, ClientTlsConfig, Identity, Server, ServerTlsConfig};
use tonic::{body::Body, codegen::http, Request, Response, Status};
use tower::service_fn;

type Codec = tonic_prost::ProstCodec<String, String>;

async fn apply(request: Request<String>) -> Result<Response<String>, Status> {
    Ok(Response::new(store::apply(request.get_ref())))
}

async fn route(request: http::Request<Body>) -> Result<http::Response<Body>, Infallible> {
    Ok(tonic::server::Grpc::new(Codec::default()).unary(service_fn(apply), request).await)
}

#[tokio::main]
async fn main() -> store::Result<()> {
    let [port, peer, primary, certificate, key] = store::arguments();
    let pem = fs::read(certificate)?;
    let tls = ServerTlsConfig::new().identity(Identity::from_pem(&pem, fs::read(key)?));
    tokio::spawn(Server::builder().tls_config(tls)?.serve(peer.parse()?, service_fn(route)));
    let tls = ClientTlsConfig::new().ca_certificate(Certificate::from_pem(pem)).domain_name("store");
    let channel = Channel::from_shared(format!("https://{primary}"))?.tls_config(tls)?.connect_lazy();
    store::serve_clients(&port, move |request| async move {
        let mut client = tonic::client::Grpc::new(channel);
        client.ready().await?;
        let path = "/Store/Apply".parse()?;
        Ok(client.unary(Request::new(request), path, Codec::default()).await?.into_inner())
    })
    .await
}
