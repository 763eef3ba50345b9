use quinn::rustls::pki_types::{pem::PemObject, CertificateDer, PrivateKeyDer};
use quinn::{rustls::RootCertStore, ClientConfig, Endpoint, Incoming, ServerConfig};

async fn serve_peer(incoming: Incoming) -> store::Result<()> {
    let connection = incoming.await?;
    loop {
        let (mut output, mut input) = connection.accept_bi().await?;
        let request = String::from_utf8(input.read_to_end(4096).await?)?;
        output.write_all(store::apply(&request).as_bytes()).await?;
    }
}

#[tokio::main]
async fn main() -> store::Result<()> {
    let [port, peer, primary, certificate, key] = store::arguments();
    let certificate = CertificateDer::from_pem_file(certificate)?;
    let mut roots = RootCertStore::empty();
    roots.add(certificate.clone())?;
    let config = ServerConfig::with_single_cert(vec![certificate], PrivateKeyDer::from_pem_file(key)?)?;
    let server = Endpoint::server(config, peer.parse()?)?;
    tokio::spawn(async move {
        while let Some(incoming) = server.accept().await {
            tokio::spawn(serve_peer(incoming));
        }
    });
    // A dual-stack socket, which needs other options than the server's.
    let mut client = Endpoint::client("[::]:0".parse()?)?;
    client.set_default_client_config(ClientConfig::with_root_certificates(roots.into())?);
    store::serve_clients(&port, move |request| async move {
        let connection = client.connect(primary.parse()?, "store")?.await?;
        let (mut output, mut input) = connection.open_bi().await?;
        output.write_all(request.as_bytes()).await?;
        output.finish()?;
        Ok(String::from_utf8(input.read_to_end(4096).await?)?)
    })
    .await
}
