package jdk.internal.faultline;

/** The kernel's view of the link to the engine. */
public interface Environment {
  /** Returns whether a thread has had an effect that the engine must see before time passes. */
  boolean hasEffects();

  /** Handles the exit of a machine's process, none of whose threads will run again. */
  void exited(Machine machine, int status);

  /** Passes a failure in a machine's process on to its deployer. */
  void report(Machine machine, Incidents.Incident incident);

  /** Notes that the calling thread is about to stall at a line of a method. */
  void stalls(Machine machine, String method, int line, long nanos);

  /** Passes a change of a watched file on to its deployer. */
  void fileChanged(Machine machine, FileWatch.Kind kind, String path, long position, byte[] bytes);

  /** Asks for an fsync, which {@link Disk#synced} completes. */
  void requestSync(Machine machine, int token);
}
