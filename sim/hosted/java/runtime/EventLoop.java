package faultline.hosted;

import static faultline.adapter.Json.object;

import faultline.adapter.HostClock;
import java.lang.reflect.InvocationTargetException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The clock, randomness, timers and threads of one process. Only one task runs at any time. */
public final class EventLoop {
  /** Kafka waits for Long.MAX_VALUE ms to mean never, which would overflow. This is 30 years. */
  private static final long LONGEST_DELAY_MS = 1_000_000_000_000L;

  private static EventLoop current = new EventLoop(0);

  public final HostClock clock = new HostClock();
  public final Random random;

  final List<Fiber> fibers = new ArrayList<>();
  String name = "";

  private final PriorityQueue<Scheduled> timers = new PriorityQueue<>();
  private final List<Worker> workers = new ArrayList<>();
  private List<Object> effects = new ArrayList<>();
  private Task afterEachTask = () -> {};
  private long scheduled;
  private Throwable failure;

  /** A piece of work. An exception that escapes it ends the process. */
  public interface Task {
    /** Does the work. */
    void run() throws Exception;
  }

  /** Stands for a thread. */
  public interface Worker extends Task {
    /** Returns the monotonic time at which it next has work, or Long.MAX_VALUE. */
    long dueNs();
  }

  private record Scheduled(long dueNs, long number, BooleanSupplier isCancelled, Task task)
      implements Comparable<Scheduled> {
    @Override
    public int compareTo(Scheduled other) {
      return dueNs == other.dueNs
          ? Long.compare(number, other.number)
          : Long.compare(dueNs, other.dueNs);
    }
  }

  EventLoop(long seed) {
    random = new Random(seed);
  }

  /**
   * Returns the process that is handling an input, for the globals through which Kafka reaches it.
   */
  public static EventLoop current() {
    return current;
  }

  void enter() {
    current = this;
  }

  /** Sets the name in Kafka's log, and the task that reports what each other task has changed. */
  public void describe(String name, Task afterEachTask) {
    this.name = name;
    this.afterEachTask = afterEachTask;
  }

  /** Returns the monotonic time after a delay. */
  public long after(long delayMs) {
    return clock.nanoseconds() + TimeUnit.MILLISECONDS.toNanos(Math.min(delayMs, LONGEST_DELAY_MS));
  }

  /** Runs a task after a delay. */
  public void schedule(long delayMs, Task task) {
    scheduleAt(after(delayMs), () -> false, task);
  }

  /** Runs a task at a monotonic time, unless it is cancelled by then. */
  public void scheduleAt(long dueNs, BooleanSupplier isCancelled, Task task) {
    timers.add(new Scheduled(dueNs, scheduled++, isCancelled, task));
  }

  /** Adds a worker. Of those that are due, the first one added runs first. */
  public void add(Worker worker) {
    workers.add(worker);
  }

  void remove(Worker worker) {
    workers.remove(worker);
  }

  /** Adds an effect: a variant of the simulator's enum, with its fields in order. */
  public void emit(String variant, Object... fields) {
    if (failure == null) {
      effects.add(
          fields.length == 0 ? variant : object(variant, fields.length == 1 ? fields[0] : fields));
    }
  }

  /** Reports an {@code Observation}, with alternating names and values of its fields. */
  public void observe(String kind, Object... fields) {
    Map<Object, Object> observation = object(fields);
    observation.put("kind", kind);
    emit("observe", observation);
  }

  /**
   * Ends the process after the current task. Returns an exception with which that task can unwind.
   */
  public RuntimeException abort(Throwable cause) {
    if (failure == null) {
      failure = cause;
    }
    return new IllegalStateException("the process has been aborted", cause);
  }

  /**
   * Like {@link #abort}, where Kafka asks for it without an exception. The trace begins at Kafka's
   * call.
   */
  public RuntimeException abortForCaller(String reason) {
    var cause = new IllegalStateException(reason);
    cause.setStackTrace(
        Arrays.stream(cause.getStackTrace())
            .dropWhile(frame -> frame.getClassName().startsWith("faultline."))
            .toArray(StackTraceElement[]::new));
    return abort(cause);
  }

  Throwable failure() {
    return failure;
  }

  void run(Task task) {
    try {
      task.run();
      afterEachTask.run();
    } catch (InvocationTargetException e) {
      abort(e.getCause());
    } catch (Throwable e) {
      abort(e);
    }
  }

  /** Runs all that is due, and returns the time of the next work. */
  long runDue() {
    while (failure == null) {
      while (!timers.isEmpty() && timers.peek().isCancelled.getAsBoolean()) {
        timers.remove();
      }
      long dueNs = timers.isEmpty() ? Long.MAX_VALUE : timers.peek().dueNs;
      Worker next = null;
      for (Worker worker : workers) {
        long ownNs = worker.dueNs();
        if (ownNs < dueNs) {
          dueNs = ownNs;
          next = worker;
        }
      }

      if (dueNs > clock.nanoseconds()) {
        return dueNs;
      }
      run(next == null ? timers.remove().task : next);
    }
    return Long.MAX_VALUE;
  }

  List<Object> takeEffects() {
    List<Object> taken = effects;
    effects = new ArrayList<>();
    return taken;
  }

  void killFibers() {
    List.copyOf(fibers).forEach(Fiber::kill);
  }

  /** Ends all fibers, and drops all timers. */
  public void stop() {
    killFibers();
    timers.clear();
  }
}
