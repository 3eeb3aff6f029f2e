package faultline.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import jdk.internal.faultline.Disk;
import jdk.internal.faultline.Incidents.Incident;
import jdk.internal.faultline.Machine;
import jdk.internal.faultline.Scheduler;

/** Encodes the reply to the engine's current request. */
final class Effects {
  private static final int LISTEN = 0;
  private static final int UNLISTEN = 1;
  private static final int CONNECT = 2;
  private static final int SEND = 3;
  private static final int CONSUMED = 4;
  private static final int SHUTDOWN = 5;
  private static final int CLOSE = 6;
  private static final int DISK_USE = 7;
  private static final int FSYNC = 8;
  private static final int LINE = 9;
  private static final int EXIT = 10;
  private static final int LOST_DATA = 11;
  private static final int INCIDENT = 12;
  private static final int FILE = 13;

  /** The bytes of the length, the time, the next wake-up and the digest. */
  private static final int HEADER = 28;

  /** More than the fixed part of any effect takes, with the use of the disk before it. */
  private static final int FIXED_PART = 64;

  /** The most bytes in one message, which the engine delivers only as a whole. */
  private static final int MAX_MESSAGE = 1 << 16;

  private final CRC32C checksum = new CRC32C();
  private ByteBuffer buffer = ByteBuffer.allocate(1 << 17).position(HEADER);

  /** The connection of the last effect if that is a send, and the position of its length. */
  private Connection sender;

  private int lengthAt;

  /**
   * The incidents of this reply. Their texts depend on the JDK's build, so the digest omits them.
   */
  private final List<Runnable> incidents = new ArrayList<>();

  boolean isEmpty() {
    return buffer.position() == HEADER && incidents.isEmpty();
  }

  /** Returns the reply, which is valid until the next effect. */
  ByteBuffer takeReply() {
    if (buffer.position() > HEADER) {
      checksum.reset();
      checksum.update(buffer.array(), HEADER, buffer.position() - HEADER);
      Scheduler.fold(checksum.getValue());
    }
    if (!incidents.isEmpty()) {
      incidents.forEach(Runnable::run);
      incidents.clear();
    }

    int end = buffer.position();
    buffer.clear().putInt(end - Integer.BYTES);
    buffer.putLong(Scheduler.now()).putLong(Scheduler.nextWake()).putLong(Scheduler.digest());
    sender = null;
    return ByteBuffer.wrap(buffer.array(), 0, end);
  }

  void listen(Machine machine, int port, boolean isOn) {
    begin(isOn ? LISTEN : UNLISTEN, machine).putChar((char) port);
  }

  void connect(Machine machine, int socket, Machine to, int port) {
    begin(CONNECT, machine).putInt(socket).putChar((char) to.index).putChar((char) port);
  }

  /** Sends the next bytes of a buffer. Consecutive writes to a connection share a message. */
  void send(Machine machine, Connection connection, ByteBuffer bytes, int count) {
    for (int left = count; left > 0; ) {
      if (sender != connection || buffer.getInt(lengthAt) == MAX_MESSAGE) {
        lengthAt = begin(SEND, machine).putInt(connection.id).position();
        buffer.putInt(0);
        sender = connection;
      }
      int length = buffer.getInt(lengthAt);
      int part = Math.min(left, MAX_MESSAGE - length);
      reserve(part);
      bytes.get(buffer.array(), buffer.position(), part);
      buffer.position(buffer.position() + part).putInt(lengthAt, length + part);
      left -= part;
    }
  }

  void consumed(Machine machine, int socket, int bytes) {
    begin(CONSUMED, machine).putInt(socket).putInt(bytes);
  }

  void shutdown(Machine machine, int socket) {
    begin(SHUTDOWN, machine).putInt(socket);
  }

  void close(Machine machine, int socket, boolean hasUnread) {
    begin(CLOSE, machine).putInt(socket).put((byte) (hasUnread ? 1 : 0));
  }

  void fsync(Machine machine, int token) {
    begin(FSYNC, machine).putInt(token);
  }

  void line(Machine machine, String line) {
    begin(LINE, machine);
    putText(line);
  }

  /** Reports a change of a file. It may answer a crash, and so says nothing of the disk's use. */
  void file(Machine machine, int kind, String path, long position, byte[] bytes) {
    reserve(FIXED_PART);
    sender = null;
    buffer.put((byte) FILE).putChar((char) machine.index).put((byte) kind).putLong(position);
    putText(path);
    putBytes(bytes);
  }

  void incident(Machine machine, Incident incident) {
    incidents.add(() -> putIncident(machine, incident));
  }

  private void putIncident(Machine machine, Incident incident) {
    reserve(FIXED_PART);
    buffer.put((byte) INCIDENT).putChar((char) machine.index).put((byte) incident.kind());
    buffer.put((byte) (incident.hadDiskError() ? 1 : 0));
    buffer.put((byte) (incident.isShuttingDown() ? 1 : 0));
    putText(incident.thread());
    putText(incident.message());
    putText(incident.trace());
  }

  private void putText(String text) {
    putBytes(text.getBytes(UTF_8));
  }

  private void putBytes(byte[] bytes) {
    reserve(Integer.BYTES + bytes.length);
    buffer.putInt(bytes.length).put(bytes);
  }

  void exit(Machine machine, int status) {
    begin(EXIT, machine).putInt(status);
  }

  /** Answers a crash, which the engine awaits without running any thread. */
  void lostData(Machine machine) {
    reserve(FIXED_PART);
    buffer.put((byte) LOST_DATA).putChar((char) machine.index);
  }

  /** Begins an effect. Writes to the disk are no reason to stop, so they wait for the next one. */
  private ByteBuffer begin(int code, Machine machine) {
    reserve(FIXED_PART);
    sender = null;
    Disk disk = machine.disk;
    if (disk.written != 0 || disk.freed != 0) {
      buffer.put((byte) DISK_USE).putChar((char) machine.index);
      buffer.putLong(disk.written).putLong(disk.freed);
      disk.written = 0;
      disk.freed = 0;
    }
    return buffer.put((byte) code).putChar((char) machine.index);
  }

  private void reserve(int bytes) {
    if (buffer.remaining() < bytes) {
      buffer = ByteBuffer.allocate(2 * (buffer.position() + bytes)).put(buffer.flip());
    }
  }
}
