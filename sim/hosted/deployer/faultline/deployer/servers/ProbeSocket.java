package faultline.deployer.servers;

import faultline.runtime.Console;
import java.io.IOException;
import java.net.Socket;

/** A probe's connection to its own server. A fault of DNS can lead it to another one. */
final class ProbeSocket implements AutoCloseable {
  private final int earlierLoopbacks = Console.loopbacks();
  final Socket socket;

  ProbeSocket(int port) throws IOException {
    socket = new Socket(System.getProperty("faultline.host"), port);
  }

  /** Throws if the response that has just arrived is another server's. */
  void checkPeer() throws IOException {
    if (Console.loopbacks() == earlierLoopbacks) {
      throw new IOException("the probe has reached another server");
    }
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
