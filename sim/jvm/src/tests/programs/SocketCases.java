import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.Arrays;
import java.util.Random;

/** The programs of {@code sockets.rs}. Servers run on {@code host0}. */
final class SocketCases {
  private static final int PORT = 7;

  private SocketCases() {}

  static void echo() throws IOException {
    Selector selector = Selector.open();
    ServerSocketChannel server = ServerSocketChannel.open().bind(new InetSocketAddress(PORT));
    server.configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
    while (server.isOpen()) {
      selector.select(key -> Case.sayError(() -> serve(key)));
    }
  }

  private static void serve(SelectionKey key) throws IOException {
    if (key.channel() instanceof ServerSocketChannel server) {
      SocketChannel client = server.accept();
      Case.say("accepted " + client.socket().getInetAddress().getCanonicalHostName());
      client.configureBlocking(false);
      client.register(key.selector(), SelectionKey.OP_READ, ByteBuffer.allocate(50_000));
      return;
    }
    SocketChannel client = (SocketChannel) key.channel();
    ByteBuffer buffer = (ByteBuffer) key.attachment();
    if (client.read(buffer) < 0 && buffer.position() == 0) {
      Case.say("end of stream");
      client.close();
      return;
    }
    client.write(buffer.flip());
    key.interestOps(buffer.hasRemaining() ? SelectionKey.OP_WRITE : SelectionKey.OP_READ);
    buffer.compact();
  }

  static void idle() throws IOException {
    long start = System.nanoTime();
    Selector.open().select(3_000);
    Case.say((System.nanoTime() - start) / 1_000_000);
  }

  static void deaf() throws Exception {
    try (ServerSocket server = new ServerSocket(PORT);
        Socket client = server.accept()) {
      Case.say("accepted " + client.getInetAddress().getHostName());
      Thread.sleep(Long.MAX_VALUE);
    }
  }

  private static Socket connect() throws Exception {
    Thread.sleep(100);
    return new Socket("host0", PORT);
  }

  /** Sends requests without a pause, which differ only if the argument is {@code true}. */
  static void retry() throws Exception {
    new Thread(() -> Case.sayError(SocketCases::echo)).start();
    try (Socket socket = connect()) {
      for (int round = 0; round < 400; round++) {
        int content = Boolean.parseBoolean(Case.arguments[0]) ? round : 0;
        ByteBuffer request = ByteBuffer.allocate(12).putInt(8).putInt(round).putInt(content);
        socket.getOutputStream().write(request.array());
        if (!Arrays.equals(socket.getInputStream().readNBytes(12), request.array())) {
          Case.say("wrong response");
        }
      }
      Case.say("done");
    }
  }

  static void transfer() throws Exception {
    byte[] sent = new byte[Integer.parseInt(Case.arguments[0])];
    new Random().nextBytes(sent);
    try (Socket socket = connect()) {
      Case.say("connected");
      Case.start(
          () -> {
            socket.getOutputStream().write(sent);
            socket.shutdownOutput();
          });
      byte[] received = socket.getInputStream().readAllBytes();
      Case.say((Arrays.equals(sent, received) ? "echoed " : "garbled ") + received.length);
    }
  }

  static void flood() throws Exception {
    Thread.sleep(100);
    try (SocketChannel channel = SocketChannel.open(new InetSocketAddress("host0", PORT))) {
      channel.socket().setSendBufferSize(64 << 10);
      channel.configureBlocking(false);
      long total = 0;
      for (int i = 0; i < 100; i++) {
        total += channel.write(ByteBuffer.allocate(50_000));
        Thread.sleep(100);
      }
      Case.say("full after " + (total >> 10) + " KiB");
    }
  }

  static void ping() throws Exception {
    try (Socket socket = connect()) {
      socket.setSoTimeout(5_000);
      InputStream in = socket.getInputStream();
      Case.sayError(
          () -> {
            socket.getOutputStream().write(1);
            while (in.read() == 1) {
              Case.say("pong");
              Thread.sleep(1_000);
              socket.getOutputStream().write(1);
            }
            Case.say("closed");
          });
    }
  }

  static void failures() {
    Case.sayError(() -> new Socket("host0", PORT).close());
    Case.sayError(() -> java.net.InetAddress.getByName("nowhere"));
    Case.sayError(() -> new Socket("10.9.9.9", PORT).close());
  }

  @SuppressWarnings("restricted")
  static void escape() throws Throwable {
    Case.sayError(() -> new Socket("127.0.0.1", Integer.parseInt(Case.arguments[0])).close());

    Linker linker = Linker.nativeLinker();
    ValueLayout integer = ValueLayout.JAVA_INT;
    MethodHandle socket =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("socket"),
            FunctionDescriptor.of(integer, integer, integer, integer));
    int inet = 2;
    int stream = 1;
    Case.say("native socket: " + (int) socket.invokeExact(inet, stream, 0));
  }
}
