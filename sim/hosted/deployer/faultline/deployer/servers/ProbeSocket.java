package faultline.deployer.servers;

import faultline.runtime.Console;
import java.io.IOException;
import java.net.Socket;

/** A probe's connection to its own server. A fault of DNS can lead it to another one. */
final class ProbeSocket implements AutoCloseable {
  final Socket socket;
  private final byte[] request;
  private boolean isOwn;

  /** Connects for a probe that always sends {@code request}. */
  ProbeSocket(int port, byte[] request) throws IOException {
    this.request = request;
    // An earlier connection may have failed before its check.
    Console.hasReachedItself(request);
    socket = new Socket(System.getProperty("faultline.host"), port);
  }

  void send() throws IOException {
    socket.getOutputStream().write(request);
  }

  /** Throws if the response that has just arrived is another server's. */
  void checkPeer() throws IOException {
    isOwn = isOwn || Console.hasReachedItself(request);
    if (!isOwn) {
      throw new IOException("the probe has reached another server");
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
