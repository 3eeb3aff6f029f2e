package faultline.hosted;

import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import org.apache.kafka.server.purgatory.DelayedOperation;
import org.apache.kafka.server.util.Scheduler;
import org.apache.kafka.server.util.timer.Timer;
import org.apache.kafka.server.util.timer.TimerTask;

/** Kafka's scheduler and its purgatories' timer, on the event loop. */
public class LoopScheduler implements Scheduler, Timer {
  private final EventLoop loop;

  /** Creates the scheduler of a process. */
  public LoopScheduler(EventLoop loop) {
    this.loop = loop;
  }

  @Override
  public ScheduledFuture<?> schedule(String name, Runnable task, long delayMs, long periodMs) {
    var handle = new CompletableFuture<Void>();
    repeat(loop.after(delayMs), periodMs, handle, task::run);
    // Kafka only ever cancels these futures.
    return (ScheduledFuture<?>)
        Proxy.newProxyInstance(
            null,
            new Class<?>[] {ScheduledFuture.class},
            (proxy, method, arguments) -> method.invoke(handle, arguments));
  }

  /** Runs a task at a monotonic time and then at a fixed rate, until its handle is cancelled. */
  public void repeat(long dueNs, long periodMs, CompletableFuture<?> handle, EventLoop.Task task) {
    loop.scheduleAt(
        dueNs,
        handle::isDone,
        () -> {
          if (periodMs > 0) {
            long lateNs = loop.clock.nanoseconds() - dueNs;
            repeat(loop.after(periodMs) - lateNs, periodMs, handle, task);
          }
          task.run();
        });
  }

  @Override
  public void add(TimerTask task) {
    // TimerTask.isCancelled works only with the entries of Kafka's own timer.
    loop.scheduleAt(loop.after(task.delayMs), ((DelayedOperation) task)::isCompleted, task::run);
  }

  @Override
  public boolean advanceClock(long timeoutMs) {
    return false;
  }

  @Override
  public int size() {
    return 0;
  }

  @Override
  public void startup() {}

  @Override
  public void shutdown() {}

  @Override
  public void close() {}

  @Override
  public void resizeThreadPool(int size) {}
}
