package faultline.runtime;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketOption;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.NotYetConnectedException;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.nio.channels.spi.SelectorProvider;
import java.util.Set;
import jdk.internal.faultline.Scheduler;

/** A simulated {@code SocketChannel}. */
final class VirtualChannel extends SocketChannel {
  final Connection connection;

  private Socket socket;

  VirtualChannel(SelectorProvider provider, Connection connection) {
    super(provider);
    this.connection = connection;
  }

  private void checkOpen() throws IOException {
    if (!isOpen()) {
      throw new ClosedChannelException();
    }
  }

  private void checkConnected() throws IOException {
    checkOpen();
    if (!connection.isConnected) {
      throw new NotYetConnectedException();
    }
  }

  /** Waits for a change in blocking mode. */
  private void await() throws IOException {
    if (Thread.currentThread().isInterrupted()) {
      close();
      throw new ClosedByInterruptException();
    }
    connection.await(Scheduler.NEVER);
    checkOpen();
  }

  @Override
  public boolean connect(SocketAddress remote) throws IOException {
    checkOpen();
    InetSocketAddress target = (InetSocketAddress) remote;
    if (target.isUnresolved()) {
      throw new UnresolvedAddressException();
    }
    connection.connect(target);
    return finishConnect();
  }

  @Override
  public boolean finishConnect() throws IOException {
    checkOpen();
    try {
      while (!connection.finishConnect() && isBlocking()) {
        await();
      }
    } catch (IOException error) {
      close();
      throw error;
    }
    return connection.isConnected;
  }

  @Override
  public int read(ByteBuffer into) throws IOException {
    checkConnected();
    if (!into.hasRemaining()) {
      return 0;
    }
    int count = connection.read(into);
    while (count == 0 && isBlocking()) {
      await();
      count = connection.read(into);
    }
    return count;
  }

  @Override
  public long read(ByteBuffer[] buffers, int first, int count) throws IOException {
    long total = 0;
    for (int i = first; i < first + count && (total == 0 || connection.available() > 0); i++) {
      total += read(buffers[i]);
      if (total < 0) {
        break;
      }
    }
    return total;
  }

  @Override
  public int write(ByteBuffer bytes) throws IOException {
    checkConnected();
    int total = connection.write(bytes);
    while (bytes.hasRemaining() && isBlocking()) {
      await();
      total += connection.write(bytes);
    }
    return total;
  }

  @Override
  public long write(ByteBuffer[] buffers, int first, int count) throws IOException {
    long total = 0;
    for (int i = first; i < first + count; i++) {
      total += write(buffers[i]);
      if (buffers[i].hasRemaining()) {
        break;
      }
    }
    return total;
  }

  @Override
  public Socket socket() {
    if (socket == null) {
      try {
        socket = new Adaptor();
      } catch (SocketException impossible) {
        throw new AssertionError(impossible);
      }
    }
    return socket;
  }

  @Override
  public boolean isConnected() {
    return connection.isConnected && isOpen();
  }

  @Override
  public boolean isConnectionPending() {
    return connection.remote != null && !connection.isConnected && isOpen();
  }

  @Override
  public SocketAddress getRemoteAddress() throws IOException {
    checkOpen();
    return connection.remote;
  }

  @Override
  public SocketAddress getLocalAddress() throws IOException {
    checkOpen();
    return connection.local;
  }

  @Override
  public SocketChannel bind(SocketAddress local) {
    return this;
  }

  @Override
  public SocketChannel shutdownInput() throws IOException {
    checkConnected();
    connection.endInput();
    return this;
  }

  @Override
  public SocketChannel shutdownOutput() throws IOException {
    checkConnected();
    connection.shutdownOutput();
    return this;
  }

  @Override
  public <T> SocketChannel setOption(SocketOption<T> name, T value) {
    return this;
  }

  @Override
  public <T> T getOption(SocketOption<T> name) {
    throw new UnsupportedOperationException(name.name());
  }

  @Override
  public Set<SocketOption<?>> supportedOptions() {
    return Set.of();
  }

  @Override
  protected void implCloseSelectableChannel() {
    connection.close();
  }

  @Override
  protected void implConfigureBlocking(boolean isBlocking) {}

  /** The channel as a {@code Socket}, for its addresses and options. It has no streams. */
  private final class Adaptor extends Socket {
    Adaptor() throws SocketException {
      super(new BlockingSocket(connection));
    }

    @Override
    public boolean isConnected() {
      return connection.isConnected;
    }

    @Override
    public boolean isBound() {
      return connection.local != null;
    }

    @Override
    public InetAddress getInetAddress() {
      return isConnected() ? connection.remote.getAddress() : null;
    }

    @Override
    public int getPort() {
      return isConnected() ? connection.remote.getPort() : 0;
    }

    @Override
    public InetAddress getLocalAddress() {
      return (isBound() ? connection.local : new InetSocketAddress(0)).getAddress();
    }

    @Override
    public int getLocalPort() {
      return isBound() ? connection.local.getPort() : -1;
    }

    @Override
    public SocketChannel getChannel() {
      return VirtualChannel.this;
    }

    @Override
    public boolean isClosed() {
      return !isOpen();
    }

    @Override
    public void shutdownInput() throws IOException {
      checkAdaptorConnected();
      connection.endInput();
    }

    @Override
    public void shutdownOutput() throws IOException {
      checkAdaptorConnected();
      connection.shutdownOutput();
    }

    private void checkAdaptorConnected() throws SocketException {
      if (!VirtualChannel.this.isConnected()) {
        throw new SocketException("Socket is not connected");
      }
    }

    @Override
    public void close() throws IOException {
      VirtualChannel.this.close();
    }
  }
}
