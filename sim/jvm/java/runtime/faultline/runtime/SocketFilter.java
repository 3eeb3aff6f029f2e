package faultline.runtime;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.net.InetAddress;
import jdk.internal.faultline.Failure;

/** Makes Linux deny this JVM all sockets, so that not even a native library reaches a network. */
final class SocketFilter {
  /** The numbers that differ between processors: of the audit architecture, and of system calls. */
  private record Architecture(int audit, int socket, int prctl, int seccomp) {}

  private static final Architecture X86_64 = new Architecture(0xC000003E, 41, 157, 317);
  private static final Architecture AARCH64 = new Architecture(0xC00000B7, 198, 167, 277);

  /** An io_uring can create sockets without the system call. */
  private static final int IO_URING_SETUP = 425;

  /** The system calls from this number on are those of the x32 ABI. */
  private static final int X32 = 0x40000000;

  private static final int PR_SET_NO_NEW_PRIVS = 38;
  private static final int SET_MODE_FILTER = 1;
  private static final int ALL_THREADS = 1;

  // The instructions and results of classic BPF (linux/filter.h, linux/seccomp.h).
  private static final int LOAD = 0x20;
  private static final int IF_EQUAL = 0x15;
  private static final int IF_AT_LEAST = 0x35;
  private static final int RETURN = 0x06;
  private static final int ALLOW = 0x7FFF0000;
  private static final int DENY_WITH_EACCES = 0x00050000 | 13;

  private SocketFilter() {}

  static void install() throws Throwable {
    // The JDK opens a socket to learn whether it has IPv4, when it first needs an address.
    InetAddress.getLoopbackAddress();

    Architecture architecture = architecture();
    long[] program = program(architecture);
    Linker linker = Linker.nativeLinker();
    MethodHandle syscall =
        linker.downcallHandle(
            linker.defaultLookup().findOrThrow("syscall"),
            FunctionDescriptor.of(
                JAVA_INT, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
            Linker.Option.firstVariadicArg(1));
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment header = arena.allocate(16, 8);
      header.set(JAVA_SHORT, 0, (short) program.length);
      header.set(ADDRESS, 8, arena.allocateFrom(JAVA_LONG, program));
      call(syscall, architecture.prctl, PR_SET_NO_NEW_PRIVS, 1, 0);
      call(syscall, architecture.seccomp, SET_MODE_FILTER, ALL_THREADS, header.address());
    }
  }

  private static Architecture architecture() {
    String name = System.getProperty("os.arch");
    return switch (name) {
      case "amd64" -> X86_64;
      case "aarch64" -> AARCH64;
      default -> throw Failure.abort("the runtime needs x86-64 or AArch64, not " + name, null);
    };
  }

  private static long[] program(Architecture architecture) {
    return new long[] {
      instruction(LOAD, 0, 0, 4),
      instruction(IF_EQUAL, 0, 5, architecture.audit),
      instruction(LOAD, 0, 0, 0),
      instruction(IF_AT_LEAST, 3, 0, X32),
      instruction(IF_EQUAL, 2, 0, architecture.socket),
      instruction(IF_EQUAL, 1, 0, IO_URING_SETUP),
      instruction(RETURN, 0, 0, ALLOW),
      instruction(RETURN, 0, 0, DENY_WITH_EACCES),
    };
  }

  /** Returns a little-endian {@code sock_filter}. A jump skips that many instructions. */
  private static long instruction(int code, int ifTrue, int ifFalse, int operand) {
    return code | ifTrue << 16 | ifFalse << 24 | (long) operand << 32;
  }

  private static void call(MethodHandle syscall, long number, long first, long second, long third)
      throws Throwable {
    if ((int) syscall.invokeExact(number, first, second, third, 0L, 0L) != 0) {
      String reason = "this kernel refuses the seccomp filter that keeps programs off real sockets";
      throw Failure.abort(reason, null);
    }
  }
}
