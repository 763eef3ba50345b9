import io.netty.bootstrap.*;
import io.netty.buffer.Unpooled;
import io.netty.channel.*;
import io.netty.channel.epoll.*;
import io.netty.handler.codec.http.*;
import java.net.InetSocketAddress;
import java.nio.file.*;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

public class Store {
  interface Receiver {
    void receive(Channel channel, FullHttpMessage message) throws Exception;
  }

  static final EventLoopGroup group = new MultiThreadIoEventLoopGroup(2, EpollIoHandler.newFactory());

  static InetSocketAddress address(String text) {
    String[] parts = text.split(":");
    return new InetSocketAddress(parts[0], Integer.parseInt(parts[1]));
  }

  static ChannelHandler pipeline(Supplier<ChannelHandler> codec, Receiver receiver) {
    return new ChannelInitializer<Channel>() {
      protected void initChannel(Channel channel) {
        channel.pipeline().addLast(codec.get(), new HttpObjectAggregator(4096), new SimpleChannelInboundHandler<FullHttpMessage>() {
          protected void channelRead0(ChannelHandlerContext context, FullHttpMessage message) throws Exception {
            if (message.decoderResult().isSuccess()) receiver.receive(channel, message);
          }

          public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            channel.close();
          }
        });
      }
    };
  }

  static void listen(String at, Receiver receiver) throws Exception {
    new ServerBootstrap().group(group).channel(EpollServerSocketChannel.class)
        .childHandler(pipeline(HttpServerCodec::new, receiver)).bind(address(at)).sync();
  }

  static synchronized void apply(Channel channel, FullHttpMessage request) throws Exception {
    String[] parts = ((HttpRequest) request).uri().substring(1).split("=");
    Path key = Path.of(parts[0]);
    if (parts.length > 1) Files.move(Files.writeString(Path.of("new"), parts[1]), key, StandardCopyOption.ATOMIC_MOVE);
    byte[] value = Files.exists(key) ? Files.readAllBytes(key) : "null".getBytes();
    var response = new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK, Unpooled.wrappedBuffer(value));
    response.headers().set("content-length", value.length).set("connection", "close");
    channel.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
  }

  static void forward(String primary, Channel client, FullHttpMessage request) {
    ChannelFuture connecting = new Bootstrap().group(client.eventLoop()).channel(EpollSocketChannel.class)
        .handler(pipeline(HttpClientCodec::new, (link, response) -> client.writeAndFlush(response.retain())))
        .connect(address(primary));
    Channel link = connecting.channel();
    request.retain();
    connecting.addListener(done -> link.writeAndFlush(request));
    link.closeFuture().addListener(done -> client.close());
    client.eventLoop().schedule(() -> link.close(), 500, TimeUnit.MILLISECONDS);
  }

  public static void main(String[] args) throws Exception {
    listen(args[1], Store::apply);
    listen("127.0.0.1:" + args[0], (client, request) -> forward(args[2], client, request));
  }
}
