package lic.client.internal.time;

/** The source of time. Tests have a virtual one. */
public interface Clocks {
  /** The clocks of this machine. */
  Clocks SYSTEM = () -> new Moment(System.nanoTime() / 1e6, System.currentTimeMillis());

  /** Any thread may call it. */
  Moment now();
}
