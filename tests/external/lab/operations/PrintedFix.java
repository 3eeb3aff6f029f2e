import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** The first {@code Fix} of a report, with the rows under it that an operator follows. */
record PrintedFix(List<Row> rows) {
  private static final Pattern ROW = Pattern.compile("  (\\S+(?: \\S+)?)? {2,}(\\S.*)");
  private static final Pattern EDIT = Pattern.compile("(\\S+?)(?::(\\d+): |: add )(\\S+=\\S*)");
  private static final Set<String> STEPS = Set.of("Needs", "Plan", "Run", "Edit");
  /** Ends a command that waits for a reassignment that never completes. */
  private static final String COMMAND_TIMEOUT = "120s";

  record Row(String label, String text) {}

  static PrintedFix parse(String report) {
    var rows = new ArrayList<Row>();
    var label = "";
    for (var line : report.lines().dropWhile(it -> !it.startsWith("  Fix ")).toList()) {
      var row = ROW.matcher(line);
      if (!row.matches()) {
        break;
      }
      label = row.group(1) == null ? label : row.group(1);
      if (label.equals("Or") || (label.equals("Fix") && !rows.isEmpty())) {
        break;
      }
      if (STEPS.contains(label)) {
        rows.add(new Row(label, row.group(2)));
      }
    }
    return new PrintedFix(rows);
  }

  boolean has(String label, String text) {
    return rows.stream().anyMatch(row -> row.label().equals(label) && row.text().contains(text));
  }

  /** Follows the rows in their order, and returns the files that it edited. */
  Set<Path> apply() throws IOException, InterruptedException {
    var edited = new TreeSet<Path>();
    for (var row : rows) {
      Lab.print("%s: %s", row.label(), row.text());
      switch (row.label()) {
        case "Plan", "Run" -> System.out.print(shell(row.text()));
        case "Edit" -> edited.addAll(edit(row.text()));
        default -> throw new IOException("the lab cannot provide this: " + row.text());
      }
    }
    return edited;
  }

  /** Replaces or adds a line in the files, whose names are in the shell's notation. */
  private static List<Path> edit(String text) throws IOException, InterruptedException {
    var edit = EDIT.matcher(text);
    if (!edit.matches()) {
      throw new IOException("this edit does not name a file and a property: " + text);
    }
    var files = shell("printf '%s\\n' " + edit.group(1)).lines().map(Lab.WORK::resolve).toList();
    for (var file : files) {
      var lines = new ArrayList<>(Files.readAllLines(file));
      if (edit.group(2) == null) {
        lines.add(edit.group(3));
      } else {
        lines.set(Integer.parseInt(edit.group(2)) - 1, edit.group(3));
      }
      Files.write(file, lines);
    }
    return files;
  }

  /** Runs a line in the lab's directory with Kafka's tools on the path, and returns its output. */
  static String shell(String line) throws IOException, InterruptedException {
    var builder = new ProcessBuilder("timeout", COMMAND_TIMEOUT, "bash", "-ec", line);
    var process = builder.directory(Lab.WORK.toFile())
        .redirectError(ProcessBuilder.Redirect.INHERIT).start();
    var output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    int status = process.waitFor();
    if (status != 0) {
      throw new IOException(line + " exited with status " + status + " after:\n" + output);
    }
    return output;
  }
}
