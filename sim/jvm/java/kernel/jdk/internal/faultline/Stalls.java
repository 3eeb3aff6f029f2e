package jdk.internal.faultline;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Stalls the threads of one machine, as an operating system does when it preempts them.
 *
 * <p>A <em>place</em> is a line at which threads can affect each other, and the rewriter marks all
 * of them. After a stall, the thread and the others of its pool pass that place freely for a while.
 * A rare place or thread is therefore always due, and a busy one gets only its share of the time.
 * A request passes hundreds of places, so the whole pool rests too, or the process would freeze.
 *
 * <p>No choice depends on a place that causes no stall. A rule that names just the methods in which
 * another has stalled threads thus gives the same run, which is what shrinking starts from.
 */
public final class Stalls {
  /** A rule that names no method picks one in this many. More would only slow a process down. */
  private static final int METHODS_PER_PICK = 4;

  /** The longest pause between two stalls at one place, in multiples of the longest stall. */
  private static final int PAUSE_FACTOR = 8;

  /** The same for each place at which the pool has stalled, so that new places get their turn. */
  private static final int PAUSE_PER_PLACE = 2;

  /** The time from the start of a stall to the pool's next one, in multiples of that stall. */
  private static final int REST_FACTOR = 4;

  /**
   * A stall is the longest one, halved up to this many times. Computation takes no time, so all
   * stalls below a round trip have much the same effect, and few need to be that short.
   */
  private static final int HALVINGS = 4;

  /** The most methods of a rule whose stalls are reported with their stacks. */
  private static final int FEW_METHODS = 8;

  /** The start of the names of the threads that observe a program, and are no part of it. */
  private static final String OBSERVERS = "faultline-";

  /** Whether the running process has a rule or is a service. A place costs no more otherwise. */
  static boolean isActive;

  private final List<Rule> rules = new ArrayList<>();

  /** The key of the machine's first process, so that restarts keep the picked methods. */
  private Long key;

  /** The stalls of one pool of threads under one rule. */
  private static final class Pool {
    long restsUntil;
    int places;

    /** The number of stalls at the place of its latest one. */
    int turns;
  }

  /** The stalls of one pool at one place. */
  private record Turns(int count, long nextDue) {}

  /** One fault. */
  private static final class Rule {
    int id;
    long key;
    long since;
    long longest;
    List<String> methods;
    final Map<String, Boolean> selected = new HashMap<>();

    /** The stalls so far, by a hash of the pool and the place. */
    final Map<Long, Turns> turns = new HashMap<>();

    final Map<Long, Pool> pools = new HashMap<>();
    final Set<Long> reported = new HashSet<>();

    boolean selects(String method) {
      if (methods.isEmpty()) {
        return choose(key, method.hashCode(), METHODS_PER_PICK) == 0;
      }
      Boolean known = selected.get(method);
      if (known == null) {
        known = false;
        for (String name : methods) {
          known |= method.equals(name) || method.startsWith(name.concat("."));
        }
        selected.put(method, known);
      }
      return known;
    }
  }

  void started(long processKey) {
    if (key == null) {
      key = processKey;
    }
  }

  boolean hasRules() {
    return !rules.isEmpty();
  }

  /**
   * Replaces a rule. Its stalls last up to {@code longest} nanoseconds, and 0 ends it. Each of
   * {@code methods} is a package, a class or a method.
   */
  public void set(int id, long longest, List<String> methods) {
    rules.removeIf(rule -> rule.id == id);
    if (longest == 0) {
      return;
    }
    Rule rule = new Rule();
    rule.id = id;
    rule.key = RandomStream.mix(key == null ? 0 : key, Scheduler.now());
    rule.since = Scheduler.now();
    rule.longest = longest;
    rule.methods = methods;
    rules.add(rule);
  }

  /** Marks a place in a method, which is named with its class. */
  public static void reach(String method, int line) {
    if (isActive && Scheduler.isSimulated()) {
      consider(Scheduler.current, method, line);
    }
  }

  private static void consider(Fiber self, String method, int line) {
    if (self.isLogging) {
      return;
    }
    if (self.process.service != null) {
      Spin.passPlace(self);
    }
    List<Rule> rules = self.process.machine.stalls.rules;
    for (int i = 0; i < rules.size(); i++) {
      if (rules.get(i).selects(method)) {
        stallIfDue(self, rules.get(i), method, line);
        return;
      }
    }
  }

  private static void stallIfDue(Fiber self, Rule rule, String method, int line) {
    long place = RandomStream.mix(method.hashCode(), line);
    long own = RandomStream.mix(rule.key + pool(self), place);
    long longestPause = rule.longest * PAUSE_FACTOR;
    long now = Scheduler.now();
    Turns turns = rule.turns.get(own);
    if (now < (turns != null ? turns.nextDue : rule.since + choose(own, 0, longestPause))) {
      return;
    }
    // A place that always follows a busy one would otherwise always fall into the rest.
    int count = turns == null ? 1 : turns.count + 1;
    Pool pool = rule.pools.get(pool(self));
    if (pool != null && now < pool.restsUntil && count * 2 > pool.turns) {
      return;
    }
    if (self.thread.getName().startsWith(OBSERVERS) || !Scheduler.isInProcess()) {
      return;
    }
    if (pool == null) {
      pool = new Pool();
      rule.pools.put(pool(self), pool);
    }

    // Races need stalls of every size, so each power of two is equally likely.
    long bound = rule.longest >> choose(own, now, HALVINGS);
    long nanos = bound - choose(own, now + 1, bound / 2 + 1);
    pool.restsUntil = Math.max(now, pool.restsUntil) + nanos * REST_FACTOR;
    pool.places += turns == null ? 1 : 0;
    pool.turns = count;
    long pause = Math.max(longestPause, rule.longest * PAUSE_PER_PLACE * pool.places);
    rule.turns.put(own, new Turns(count, now + nanos + choose(own, now + 2, pause)));

    Scheduler.environment.stalls(self.process.machine, method, line, nanos);
    if (rule.reported.add(place)) {
      boolean needsStack = !rule.methods.isEmpty() && rule.methods.size() <= FEW_METHODS;
      String stack = needsStack ? Incidents.frames(new Throwable().getStackTrace()) : "";
      Incidents.report(Incidents.STALL, () -> method, () -> stack);
    }
    Scheduler.delay(nanos);
  }

  private static long pool(Fiber fiber) {
    if (fiber.pool == null) {
      long hash = 0;
      for (char letter : fiber.thread.getName().toCharArray()) {
        hash = Character.isDigit(letter) ? hash : RandomStream.mix(hash, letter);
      }
      fiber.pool = hash;
    }
    return fiber.pool;
  }

  /** Returns a number below {@code bound} that follows from two others. */
  private static long choose(long key, long value, long bound) {
    return (RandomStream.mix(key, value) >>> 1) % bound;
  }
}
