import java.nio.file.Path;
import java.util.Scanner;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.core.StandardContext;
import org.apache.catalina.core.StandardHost;
import org.apache.catalina.startup.Tomcat;

/**
 * Deploys a directory three times in a Tomcat without a port, each time until it reads a line.
 * Tomcat warns of each thread and thread-local value that an application leaves behind.
 */
final class Container {
  private Container() {}

  public static void main(String[] args) throws LifecycleException {
    Logger.getLogger("").setLevel(Level.WARNING);
    var tomcat = new Tomcat();
    var host = (StandardHost) tomcat.getHost();
    // Tomcat would take its own background thread for a leak, if that ran during an undeployment.
    tomcat.getEngine().setBackgroundProcessorDelay(-1);
    tomcat.start();
    var input = new Scanner(System.in);
    for (int count = 0; count < 3; count++) {
      deployUntilLine(host, Path.of(args[0]), input);
    }
    // This collects garbage. A class loader may be freed only after the cleaners of its objects.
    String[] leaks;
    int rounds = 0;
    do {
      leaks = host.findReloadedContextMemoryLeaks();
    } while (leaks.length > 0 && ++rounds < 100);
    System.out.println("leaked class loaders: " + leaks.length);
    tomcat.stop();
    tomcat.destroy();
  }

  private static void deployUntilLine(StandardHost host, Path directory, Scanner input) {
    var context = new StandardContext();
    context.setPath("/portal");
    context.setDocBase(directory.toAbsolutePath().toString());
    context.addLifecycleListener(new Tomcat.FixContextListener());
    context.addApplicationListener("WebApplication");
    host.addChild(context);
    input.nextLine();
    host.removeChild(context);
  }
}
