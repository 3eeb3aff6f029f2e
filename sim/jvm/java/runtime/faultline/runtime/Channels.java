package faultline.runtime;

import java.io.IOException;
import java.net.ProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.Pipe;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.AbstractSelector;
import java.nio.channels.spi.SelectorProvider;

/** Provides the JVM's selectors and socket channels. */
public final class Channels extends SelectorProvider {
  @Override
  public AbstractSelector openSelector() {
    return new VirtualSelector(this);
  }

  @Override
  public ServerSocketChannel openServerSocketChannel() {
    return new VirtualServerChannel(this);
  }

  @Override
  public SocketChannel openSocketChannel() {
    return new VirtualChannel(this, new Connection());
  }

  @Override
  public DatagramChannel openDatagramChannel() throws IOException {
    throw new IOException("UDP is not simulated");
  }

  @Override
  public DatagramChannel openDatagramChannel(ProtocolFamily family) throws IOException {
    return openDatagramChannel();
  }

  @Override
  public Pipe openPipe() throws IOException {
    throw new IOException("pipes are not simulated");
  }
}
