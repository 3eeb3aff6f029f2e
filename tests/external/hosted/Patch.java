import javassist.CannotCompileException;
import javassist.ClassPool;
import javassist.CtClass;
import javassist.CtMethod;
import javassist.expr.ExprEditor;
import javassist.expr.MethodCall;

/**
 * Patches one of Kafka's compiled classes with Javassist, so that no test needs Kafka's source.
 *
 * <p>Arguments: the output directory, the class, the method, the code, and optionally the name of a
 * method whose calls the code replaces. Without that name, the code precedes the method's own.
 */
public final class Patch {
  private Patch() {}

  /** Writes the patched class. */
  public static void main(String[] arguments) throws Exception {
    CtClass type = ClassPool.getDefault().get(arguments[1]);
    CtMethod method = type.getDeclaredMethod(arguments[2]);
    if (arguments.length == 4) {
      method.insertBefore(arguments[3]);
    } else {
      var calls = new Calls(arguments[4], arguments[3]);
      method.instrument(calls);
      if (calls.replaced == 0) {
        throw new IllegalArgumentException(arguments[2] + " does not call " + arguments[4]);
      }
    }
    type.writeFile(arguments[0]);
  }

  private static final class Calls extends ExprEditor {
    private final String name;
    private final String code;
    private int replaced;

    Calls(String name, String code) {
      this.name = name;
      this.code = code;
    }

    @Override
    public void edit(MethodCall call) throws CannotCompileException {
      if (call.getMethodName().equals(name)) {
        call.replace(code);
        replaced++;
      }
    }
  }
}
