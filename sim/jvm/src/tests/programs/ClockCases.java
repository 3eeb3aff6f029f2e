import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Date;
import java.util.function.LongSupplier;

/** The programs of {@code clocks.rs}. */
final class ClockCases {
  private ClockCases() {}

  static void all() throws Exception {
    LongSupplier reference = System::nanoTime;
    long start = reference.getAsLong();
    Thread.sleep(30_000);
    Instant instant = Instant.now().truncatedTo(ChronoUnit.MILLIS);
    long passed = (reference.getAsLong() - start) / 1_000_000;
    Case.say(
        instant + " " + System.currentTimeMillis() + " " + new Date().getTime() + " " + passed);
  }

  static void elapsed() throws Exception {
    long monotonic = System.nanoTime();
    long wall = System.currentTimeMillis();
    Thread.sleep(10_000);
    long passed = (System.nanoTime() - monotonic) / 1_000_000;
    Case.say("monotonic " + passed + " wall " + (System.currentTimeMillis() - wall));
  }
}
