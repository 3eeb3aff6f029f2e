package faultline.adapter.controller;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.apache.kafka.queue.EventQueue;

/** An event queue without a thread. Its owner runs the events. */
public class ManualEventQueue implements EventQueue {
  private record Deferred(long deadlineNs, Event event) {}

  private final Deque<Event> ready = new ArrayDeque<>();
  private final Map<String, Deferred> deferred = new TreeMap<>();

  @Override
  public void enqueue(
      EventInsertionType type, String tag, UnaryOperator<OptionalLong> deadline, Event event) {
    switch (type) {
      case PREPEND -> ready.addFirst(event);
      case APPEND -> ready.addLast(event);
      default ->
          deferred.put(tag, new Deferred(deadline.apply(deadlineNs(tag)).orElseThrow(), event));
    }
  }

  /** Runs the ready events, and those that they add. */
  public void drain() {
    while (!ready.isEmpty()) {
      Event event = ready.removeFirst();
      try {
        event.run();
      } catch (Exception e) {
        event.handleException(e);
      }
    }
  }

  /** Returns the monotonic time at which a deferred event is due, if there is one. */
  public OptionalLong deadlineNs(String tag) {
    Deferred found = deferred.get(tag);
    return found == null ? OptionalLong.empty() : OptionalLong.of(found.deadlineNs());
  }

  /**
   * Returns the monotonic time of the next event: 0 if one is ready, and the maximum if there is
   * none.
   */
  public long dueNs() {
    long due = ready.isEmpty() ? Long.MAX_VALUE : 0;
    for (Deferred later : deferred.values()) {
      due = Math.min(due, later.deadlineNs());
    }
    return due;
  }

  /** Runs the ready events, and then the deferred ones that are due. */
  public void runDue(long nowNs) {
    drain();
    for (String tag : List.copyOf(deferred.keySet())) {
      if (deadlineNs(tag).orElse(Long.MAX_VALUE) <= nowNs) {
        fire(tag);
      }
    }
  }

  /** Runs a deferred event now, if there is one. */
  public void fire(String tag) {
    if (deferred.containsKey(tag)) {
      ready.add(deferred.remove(tag).event());
      drain();
    }
  }

  @Override
  public void cancelDeferred(String tag) {
    deferred.remove(tag);
  }

  @Override
  public int size() {
    return ready.size() + deferred.size();
  }

  @Override
  public void beginShutdown(String source) {
    deferred.clear();
  }

  @Override
  public void close() {
    drain();
  }
}
