package faultline.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import jdk.internal.faultline.Clock;
import jdk.internal.faultline.Disk;
import jdk.internal.faultline.Environment;
import jdk.internal.faultline.FileWatch;
import jdk.internal.faultline.Incidents.Incident;
import jdk.internal.faultline.Machine;
import jdk.internal.faultline.Scheduler;
import jdk.internal.faultline.ServiceFiles;

/** Decodes the engine's commands, and passes them to the units of the current run. */
final class Commands implements Environment {
  private static final int START = 0;
  private static final int TERMINATE = 1;
  private static final int CRASH = 2;
  private static final int SURROUNDINGS = 3;
  private static final int ACCEPTED = 4;
  private static final int OPENED = 5;
  private static final int DATA = 6;
  private static final int WINDOW = 7;
  private static final int FIN = 8;
  private static final int CLOSED = 9;
  private static final int SYNCED = 10;
  private static final int LINE = 11;
  private static final int RESET = 12;
  private static final int STALLS = 13;

  private final Effects effects;
  final List<Unit> units = new ArrayList<>();

  Commands(Effects effects) {
    this.effects = effects;
  }

  /** Applies the rest of a request, whose commands arrive at the true time {@code now}. */
  void apply(ByteBuffer request, long now) throws IOException {
    if (request.hasRemaining() && request.get(request.position()) == RESET) {
      request.position(request.position() + 3);
      reset(request);
    }
    Scheduler.setTime(now);
    while (request.hasRemaining()) {
      int code = request.get();
      apply(code, units.get(request.getChar()), request);
    }
  }

  private void apply(int code, Unit unit, ByteBuffer in) throws IOException {
    switch (code) {
      case START -> unit.start(in.getLong(), program(in));
      case TERMINATE -> unit.terminate();
      case CRASH -> unit.crash(Unit.Loss.values()[in.get()], in.getLong());
      case SURROUNDINGS -> {
        Clock clock = new Clock(in.getLong(), in.getLong(), in.getInt(), in.getLong());
        unit.machine.update(clock, in.get() != 0, in.getLong());
        unit.machine.disk.update(in.getLong(), in.get(), in.getLong(), in.getLong());
      }
      case ACCEPTED -> {
        int socket = in.getInt();
        unit.network.accepted(socket, in.getChar(), units.get(in.getChar()).machine);
      }
      case OPENED -> unit.network.connection(in.getInt()).opened();
      case DATA -> unit.network.connection(in.getInt()).received(bytes(in));
      case WINDOW -> unit.network.connection(in.getInt()).windowOpened(in.getInt());
      case FIN -> unit.network.connection(in.getInt()).endInput();
      case CLOSED -> unit.network.connection(in.getInt()).dropped(in.get());
      case SYNCED -> unit.machine.disk.synced(in.getInt(), in.get());
      case LINE -> unit.receive(text(in));
      case STALLS -> unit.machine.stalls.set(in.getInt(), in.getLong(), texts(in));
      default -> throw new IOException("unknown command " + code);
    }
  }

  private void reset(ByteBuffer in) throws IOException {
    for (Unit unit : units) {
      unit.discard();
    }
    units.clear();
    Disk.delete(new File(ServiceFiles.SHARED));

    List<String> names = texts(in);
    Machine[] machines = new Machine[names.size()];
    for (int i = 0; i < machines.length; i++) {
      machines[i] = new Machine(i, names.get(i));
      units.add(new Unit(machines[i], effects));
    }
    Scheduler.reset(machines, this);

    String directory = text(in);
    Map<String, Integer> levels = new LinkedHashMap<>();
    for (int left = in.getInt(); left > 0; left--) {
      levels.put(text(in), (int) in.get());
    }
    Logs.reset(names, directory, levels, in.getLong());
  }

  private static Program program(ByteBuffer in) {
    int application = in.getInt();
    Map<String, String> files = pairs(in);
    Map<String, String> properties = pairs(in);
    List<List<String>> commands = new ArrayList<>();
    for (int left = in.getInt(); left > 0; left--) {
      commands.add(texts(in));
    }
    return new Program(application, files, properties, commands, texts(in), texts(in), service(in));
  }

  private static Program.UserProgram service(ByteBuffer in) {
    if (in.get() == 0) {
      return null;
    }
    return new Program.UserProgram(pairs(in), texts(in), in.get() != 0, in.get() != 0);
  }

  private static byte[] bytes(ByteBuffer in) {
    byte[] bytes = new byte[in.getInt()];
    in.get(bytes);
    return bytes;
  }

  private static String text(ByteBuffer in) {
    return new String(bytes(in), UTF_8);
  }

  private static List<String> texts(ByteBuffer in) {
    List<String> texts = new ArrayList<>();
    for (int left = in.getInt(); left > 0; left--) {
      texts.add(text(in));
    }
    return texts;
  }

  private static Map<String, String> pairs(ByteBuffer in) {
    Map<String, String> pairs = new LinkedHashMap<>();
    for (int left = in.getInt(); left > 0; left--) {
      pairs.put(text(in), text(in));
    }
    return pairs;
  }

  @Override
  public boolean hasEffects() {
    return !effects.isEmpty();
  }

  @Override
  public void exited(Machine machine, int status) {
    units.get(machine.index).exited(status);
  }

  @Override
  public void report(Machine machine, Incident incident) {
    effects.incident(machine, incident);
  }

  @Override
  public void stalls(Machine machine, String method, int line, long nanos) {
    Logs.noteStall(machine, method, line, nanos);
  }

  @Override
  public void fileChanged(
      Machine machine, FileWatch.Kind kind, String path, long position, byte[] bytes) {
    effects.file(machine, kind.ordinal(), path, position, bytes);
  }

  @Override
  public void requestSync(Machine machine, int token) {
    effects.fsync(machine, token);
  }
}
