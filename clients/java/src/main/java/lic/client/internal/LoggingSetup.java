package lic.client.internal;

import java.util.logging.ConsoleHandler;
import java.util.logging.Handler;
import java.util.logging.Logger;

/**
 * Tells whether a program has set up logging. The JDK's default setup prints the level INFO to the
 * console, where a product that has not asked for a log must show nothing.
 */
final class LoggingSetup {
  /** A class of its own, because the runtime may lack the module {@code java.logging}. */
  private static final class JavaUtilLogging {
    static boolean isDefault(String name) {
      Logger own = Logger.getLogger(name);
      Handler[] handlers = Logger.getLogger("").getHandlers();
      return System.getProperty("java.util.logging.config.file") == null
          && System.getProperty("java.util.logging.config.class") == null
          && own.getLevel() == null
          && own.getHandlers().length == 0
          && handlers.length == 1
          && handlers[0].getClass() == ConsoleHandler.class;
    }
  }

  private LoggingSetup() {}

  /** Whether this logger writes where the JDK does by default. */
  static boolean isDefault(System.Logger logger) {
    String provider = logger.getClass().getModule().getName();
    return "java.base".equals(provider)
        || "java.logging".equals(provider) && JavaUtilLogging.isDefault(logger.getName());
  }
}
