import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.jacoco.agent.rt.RT;

/** An agent that saves JaCoCo's data every few seconds, since `sim` kills its JVMs. */
public final class Dump {
  private static final long INTERVAL_MS = 3000;

  private Dump() {}

  /** Starts saving to a directory. */
  public static void premain(String directory) {
    Path file = Path.of(directory, ProcessHandle.current().pid() + ".exec");
    Thread thread = new Thread(() -> keepSaving(file), "coverage");
    thread.setDaemon(true);
    thread.start();
  }

  private static void keepSaving(Path file) {
    Path partial = file.resolveSibling(file.getFileName() + ".partial");
    try {
      while (true) {
        Thread.sleep(INTERVAL_MS);
        Files.write(partial, RT.getAgent().getExecutionData(false));
        Files.move(partial, file, StandardCopyOption.ATOMIC_MOVE);
      }
    } catch (IOException | InterruptedException error) {
      throw new IllegalStateException("cannot save the coverage", error);
    }
  }
}
