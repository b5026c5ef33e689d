package lic.client.internal.runtime;

/** A shutdown hook that can be added and removed at any time. */
public final class ExitHook {
  private final Runnable action;
  private final Thread thread;

  /** Does not add the hook yet. */
  public ExitHook(Runnable action) {
    this.action = action;
    thread = Threads.create("lic-exit", action);
  }

  /** Runs the action immediately if the JVM is already shutting down. */
  public void add() {
    try {
      Runtime.getRuntime().addShutdownHook(thread);
    } catch (IllegalStateException exiting) {
      action.run();
    } catch (SecurityException forbidden) {
      return;
    }
  }

  /** Does nothing if the hook was not added, or has started. */
  public void remove() {
    try {
      Runtime.getRuntime().removeShutdownHook(thread);
    } catch (IllegalStateException | SecurityException exitingOrForbidden) {
      return;
    }
  }
}
