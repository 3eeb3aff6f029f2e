package faultline.runtime;

import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.util.ArrayDeque;
import jdk.internal.faultline.Names;

/** A listening socket. Its backlog has no limit. */
final class Listener extends Endpoint {
  private final ArrayDeque<Connection> backlog = new ArrayDeque<>();
  private Network network;

  /** Binds it and listens. A null address, like port 0, chooses a free port. */
  void bind(InetSocketAddress address) throws IOException {
    InetSocketAddress wanted = address == null ? new InetSocketAddress(0) : address;
    Network own = Network.current();
    if (wanted.isUnresolved() || Names.machine(wanted.getAddress()) != own.machine) {
      throw new BindException("Cannot assign requested address");
    }
    int port = wanted.getPort() == 0 ? own.nextPort() : wanted.getPort();
    own.listen(port, this);
    network = own;
    local = new InetSocketAddress(wanted.getAddress(), port);
  }

  void offer(Connection connection) {
    backlog.add(connection);
    changed();
  }

  /** Returns the next connection, or null. */
  Connection poll() {
    return backlog.poll();
  }

  @Override
  int readyOps() {
    return backlog.isEmpty() ? 0 : SelectionKey.OP_ACCEPT;
  }

  @Override
  void close() {
    if (!isClosed && network != null) {
      network.unlisten(local.getPort());
      backlog.forEach(Connection::abort);
      backlog.clear();
    }
    isClosed = true;
    changed();
  }
}
