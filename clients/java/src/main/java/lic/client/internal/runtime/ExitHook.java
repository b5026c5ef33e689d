package lic.client.internal.runtime;

/** A shutdown hook that can be added and removed at any time. */
public final class ExitHook {
  private final Thread thread;

  /** Does not add the hook yet. */
  public ExitHook(Runnable action) {
    thread = Threads.create("lic-exit", action);
  }

  /** Adds or removes the hook. */
  public void set(boolean isAdded) {
    try {
      if (isAdded) {
        Runtime.getRuntime().addShutdownHook(thread);
      } else {
        Runtime.getRuntime().removeShutdownHook(thread);
      }
    } catch (IllegalStateException | SecurityException exitingOrForbidden) {
      return;
    }
  }
}
