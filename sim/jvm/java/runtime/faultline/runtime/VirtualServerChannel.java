package faultline.runtime;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.Set;
import jdk.internal.faultline.Scheduler;

/** A simulated {@code ServerSocketChannel}. Its options have no effect. */
final class VirtualServerChannel extends ServerSocketChannel {
  final Listener listener = new Listener();

  private final ServerSocket socket = new Adaptor();

  VirtualServerChannel(SelectorProvider provider) {
    super(provider);
  }

  @Override
  public ServerSocketChannel bind(SocketAddress local, int backlog) throws IOException {
    listener.bind((InetSocketAddress) local);
    return this;
  }

  @Override
  public SocketChannel accept() throws IOException {
    while (isBlocking() && isOpen() && listener.readyOps() == 0) {
      if (Thread.currentThread().isInterrupted()) {
        close();
        throw new ClosedByInterruptException();
      }
      listener.await(Scheduler.NEVER);
    }
    if (!isOpen()) {
      throw new ClosedChannelException();
    }
    Connection connection = listener.poll();
    if (connection == null) {
      return null;
    }
    Scheduler.madeProgress();
    return new VirtualChannel(provider(), connection);
  }

  @Override
  public ServerSocket socket() {
    return socket;
  }

  @Override
  public SocketAddress getLocalAddress() {
    return listener.local;
  }

  @Override
  public <T> ServerSocketChannel setOption(SocketOption<T> name, T value) {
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
    listener.close();
  }

  @Override
  protected void implConfigureBlocking(boolean isBlocking) {}

  /** The channel as a {@code ServerSocket}. */
  private final class Adaptor extends ServerSocket {
    Adaptor() {
      super(new BlockingSocket());
    }

    @Override
    public void bind(SocketAddress local, int backlog) throws IOException {
      VirtualServerChannel.this.bind(local, backlog);
    }

    @Override
    public boolean isBound() {
      return listener.local != null;
    }

    @Override
    public int getLocalPort() {
      return isBound() ? listener.local.getPort() : -1;
    }

    @Override
    public InetAddress getInetAddress() {
      return isBound() ? listener.local.getAddress() : null;
    }

    @Override
    public ServerSocketChannel getChannel() {
      return VirtualServerChannel.this;
    }

    @Override
    public boolean isClosed() {
      return !isOpen();
    }

    @Override
    public void close() throws IOException {
      VirtualServerChannel.this.close();
    }
  }
}
