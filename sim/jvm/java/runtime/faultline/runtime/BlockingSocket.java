package faultline.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import java.net.SocketOption;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import jdk.internal.faultline.Scheduler;

/** The implementation of {@code Socket} and {@code ServerSocket}. Few options have an effect. */
final class BlockingSocket extends SocketImpl {
  private final Map<Integer, Object> options = new HashMap<>();
  private Connection connection;
  private Listener listener;
  private int timeoutMillis;

  BlockingSocket() {
    this(new Connection());
  }

  /** Creates the view of a channel's connection, through which its options are set. */
  BlockingSocket(Connection connection) {
    this.connection = connection;
  }

  private void attach(Connection established) {
    connection = established;
    address = established.remote.getAddress();
    port = established.remote.getPort();
    localport = established.local.getPort();
  }

  private static void checkOpen(Endpoint endpoint) throws SocketException {
    if (endpoint.isClosed) {
      throw new SocketException("Socket closed");
    }
  }

  @Override
  protected void create(boolean isStream) {}

  @Override
  protected void connect(String host, int port) throws IOException {
    connect(new InetSocketAddress(host, port), 0);
  }

  @Override
  protected void connect(InetAddress host, int port) throws IOException {
    connect(new InetSocketAddress(host, port), 0);
  }

  @Override
  protected void connect(SocketAddress target, int millis) throws IOException {
    InetSocketAddress remote = (InetSocketAddress) target;
    if (remote.isUnresolved()) {
      throw new UnknownHostException(remote.getHostString());
    }
    connection.connect(remote);
    long deadline = Scheduler.afterMillis(millis);
    try {
      while (!connection.finishConnect()) {
        checkOpen(connection);
        connection.await(deadline);
      }
    } catch (IOException error) {
      connection.close();
      throw error;
    }
    attach(connection);
  }

  @Override
  protected void bind(InetAddress host, int port) {
    address = host;
    localport = port;
  }

  @Override
  protected void listen(int backlog) throws IOException {
    listener = new Listener();
    listener.bind(new InetSocketAddress(address, localport));
    localport = listener.local.getPort();
  }

  @Override
  protected void accept(SocketImpl into) throws IOException {
    long deadline = Scheduler.afterMillis(timeoutMillis);
    while (listener.readyOps() == 0) {
      checkOpen(listener);
      listener.await(deadline);
    }
    ((BlockingSocket) into).attach(listener.poll());
  }

  @Override
  protected InputStream getInputStream() {
    return new InputStream() {
      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 255;
      }

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        ByteBuffer into = ByteBuffer.wrap(bytes, offset, length);
        long deadline = Scheduler.afterMillis(timeoutMillis);
        while (true) {
          checkOpen(connection);
          int count = length == 0 ? 0 : connection.read(into);
          if (count != 0 || length == 0) {
            return count;
          }
          connection.await(deadline);
        }
      }

      @Override
      public int available() {
        return connection.available();
      }
    };
  }

  @Override
  protected OutputStream getOutputStream() {
    return new OutputStream() {
      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        ByteBuffer rest = ByteBuffer.wrap(bytes, offset, length);
        while (rest.hasRemaining()) {
          checkOpen(connection);
          if (connection.write(rest) == 0) {
            connection.await(Scheduler.NEVER);
          }
        }
      }
    };
  }

  @Override
  protected int available() {
    return connection.available();
  }

  @Override
  protected void close() {
    if (listener != null) {
      listener.close();
    }
    connection.close();
  }

  @Override
  protected void shutdownInput() {
    connection.endInput();
  }

  @Override
  protected void shutdownOutput() {
    connection.shutdownOutput();
  }

  @Override
  protected void sendUrgentData(int data) throws IOException {
    throw new SocketException("Urgent data not supported");
  }

  @Override
  protected <T> void setOption(SocketOption<T> name, T value) {}

  @Override
  public void setOption(int id, Object value) {
    switch (id) {
      case SO_TIMEOUT -> timeoutMillis = (Integer) value;
      case SO_SNDBUF -> connection.sendBuffer = (Integer) value;
      case SO_RCVBUF -> connection.receiveBuffer = (Integer) value;
      default -> options.put(id, value);
    }
  }

  @Override
  public Object getOption(int id) {
    return switch (id) {
      case SO_TIMEOUT -> timeoutMillis;
      case SO_BINDADDR -> connection.local == null ? address : connection.local.getAddress();
      case SO_SNDBUF -> connection.sendBuffer == 0 ? 16_384 : connection.sendBuffer;
      case SO_RCVBUF -> connection.receiveBuffer;
      case IP_TOS -> options.getOrDefault(id, 0);
      default -> options.getOrDefault(id, false);
    };
  }
}
