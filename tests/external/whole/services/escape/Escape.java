package sample;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.epoll.EpollEventLoopGroup;
import io.netty.channel.epoll.EpollSocketChannel;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ref.Cleaner;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;

/** Does one thing that must not leave the simulation: {@code Escape WHAT PORT}. */
public final class Escape {
  static volatile byte[] garbage;

  private Escape() {}

  /** Does it on the loopback address. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    InetAddress host = InetAddress.getLoopbackAddress();
    int port = Integer.parseInt(arguments[1]);
    switch (arguments[0]) {
      case "socket" -> new Socket(host, port).close();
      case "listen" -> {
        new ServerSocket(port, 1, host).close();
        throw new IllegalStateException("the port was free");
      }
      case "epoll" ->
          new Bootstrap()
              .group(new EpollEventLoopGroup(1))
              .channel(EpollSocketChannel.class)
              .handler(new ChannelInboundHandlerAdapter())
              .connect(host, port)
              .sync();
      case "library" -> {
        String name = "libnetty_transport_native_epoll_x86_64.so";
        try (InputStream library = Escape.class.getResourceAsStream("/META-INF/native/" + name)) {
          Files.copy(library, Path.of(name));
        }
        System.load(Path.of(name).toAbsolutePath().toString());
      }
      case "reference" -> {
        WeakReference<Object> cached = new WeakReference<>(new Object());
        causeCollection();
        throw new IllegalStateException(cached.get() == null ? "cleared" : "the referent was kept");
      }
      case "thread" -> {
        // The action is of a class of the JDK, so the JDK's own cleaner thread runs it.
        Cleaner cleaner = Cleaner.create();
        cleaner.register(new Object(), new FutureTask<>(() -> System.out.println("cleaned"), null));
        causeCollection();
        throw new IllegalStateException("no real thread was refused by " + cleaner);
      }
      default -> throw new IllegalArgumentException(arguments[0]);
    }
  }

  /** Allocates far more than the young generation holds. */
  private static void causeCollection() {
    for (int megabytes = 0; megabytes < 4096; megabytes++) {
      garbage = new byte[1 << 20];
    }
  }
}
