package faultline.rewriter;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_void;
import static java.lang.constant.ConstantDescs.MTD_void;

import java.lang.classfile.Attribute;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.MethodElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.ExceptionCatch;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;

/** Makes the monitors of one method simulated ones. */
final class MonitorRewriter implements CodeTransform {
  private static final ClassDesc MONITORS = Bytecode.kernel("Monitors");
  private static final MethodTypeDesc ON_OBJECT = MethodTypeDesc.of(CD_void, CD_Object);

  /** Whether real threads use the class too, so that it needs its real monitors as well. */
  private final boolean keepsReal;

  private boolean owesExit;

  MonitorRewriter(boolean keepsReal) {
    this.keepsReal = keepsReal;
  }

  /**
   * Writes a method with its code transformed. The body of a synchronized one moves to a private
   * method, which the original calls under the simulated monitor.
   */
  void write(ClassBuilder out, ClassModel owner, MethodModel method, CodeTransform first) {
    CodeTransform transform = first.andThen(this);
    if (!method.flags().has(AccessFlag.SYNCHRONIZED) || method.code().isEmpty()) {
      out.transformMethod(method, MethodTransform.transformingCode(transform));
      return;
    }

    String name = method.methodName().stringValue();
    String body = name + "$locked";
    int flags = method.flags().flagsMask();
    int kept = ClassFile.ACC_STATIC | (keepsReal ? ClassFile.ACC_SYNCHRONIZED : 0);
    out.withMethod(
        body,
        method.methodTypeSymbol(),
        flags & kept | ClassFile.ACC_PRIVATE | ClassFile.ACC_SYNTHETIC,
        builder -> builder.transformCode(method.code().orElseThrow(), transform));
    out.withMethod(
        name,
        method.methodTypeSymbol(),
        flags & ~ClassFile.ACC_SYNCHRONIZED,
        builder -> {
          for (MethodElement element : method) {
            if (element instanceof CodeModel) {
              builder.withCode(code -> callLocked(code, owner, method, body));
            } else if (element instanceof Attribute) {
              builder.with(element);
            }
          }
        });
  }

  private void callLocked(CodeBuilder code, ClassModel owner, MethodModel method, String body) {
    // Only the JDK keeps its real monitors.
    if (!keepsReal) {
      Places.markEntry(code, owner, method);
    }
    ClassDesc type = owner.thisClass().asSymbol();
    if (!Bytecode.isStatic(method)) {
      code.aload(0);
    } else if (owner.majorVersion() >= ClassFile.JAVA_5_VERSION) {
      code.ldc(type);
    } else {
      // Such old classes have no class constants, so an interned name stands for the class.
      code.ldc(type.descriptorString());
    }
    code.invokestatic(MONITORS, "enter", ON_OBJECT);

    final Label start = code.newBoundLabel();
    Bytecode.load(code, Bytecode.arguments(type, method));
    Opcode call = Bytecode.isStatic(method) ? Opcode.INVOKESTATIC : Opcode.INVOKESPECIAL;
    code.invoke(call, type, body, method.methodTypeSymbol(), false);
    Label end = code.newBoundLabel();
    code.invokestatic(MONITORS, "exit", MTD_void);
    code.return_(TypeKind.from(method.methodTypeSymbol().returnType()));

    code.exceptionCatchAll(start, end, code.newBoundLabel());
    code.invokestatic(MONITORS, "exit", MTD_void).athrow();
  }

  @Override
  public void accept(CodeBuilder code, CodeElement element) {
    if (keepsReal) {
      surround(code, element);
    } else {
      replace(code, element);
    }
  }

  /** Takes the simulated monitor first, so that the real one is never contended on the carrier. */
  private void surround(CodeBuilder code, CodeElement element) {
    // The call must lie outside the range of the monitor's handler, or the JIT refuses the method.
    if (owesExit && element instanceof Instruction) {
      code.invokestatic(MONITORS, "exit", MTD_void);
      owesExit = false;
    }
    if (element instanceof MonitorInstruction monitor) {
      if (monitor.opcode() == Opcode.MONITORENTER) {
        code.dup().invokestatic(MONITORS, "enter", ON_OBJECT);
      } else {
        owesExit = true;
      }
    }
    code.with(element);
  }

  private static void replace(CodeBuilder code, CodeElement element) {
    if (element instanceof MonitorInstruction monitor) {
      boolean enters = monitor.opcode() == Opcode.MONITORENTER;
      code.invokestatic(MONITORS, enters ? "enter" : "exit", ON_OBJECT);
    } else if (element instanceof InvokeInstruction call && hook(call) != null) {
      code.invokestatic(MONITORS, hook(call), Bytecode.asStatic(call, CD_Object));
    } else if (!coversItself(element)) {
      code.with(element);
    }
  }

  /** Finds the handler of a monitorexit's own failure, which would keep C1 from compiling. */
  private static boolean coversItself(CodeElement element) {
    return element instanceof ExceptionCatch handler
        && handler.catchType().isEmpty()
        && handler.tryStart() == handler.handler();
  }

  /** Returns the kernel's replacement for a method of {@code Object}, or null. */
  private static String hook(InvokeInstruction call) {
    if (call.opcode() == Opcode.INVOKESTATIC) {
      return null;
    }
    String type = call.type().stringValue();
    return switch (call.name().stringValue()) {
      case "wait" -> type.matches("\\((J|JI)?\\)V") ? "await" : null;
      case "notify" -> type.equals("()V") ? "signal" : null;
      case "notifyAll" -> type.equals("()V") ? "signalAll" : null;
      default -> null;
    };
  }
}
