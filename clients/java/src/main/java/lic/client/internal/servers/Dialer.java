package lic.client.internal.servers;

import java.util.List;
import java.util.Random;
import lic.client.internal.Log;
import lic.client.internal.Release;
import lic.client.internal.json.JsonObject;
import lic.client.internal.license.Encodings;
import lic.client.internal.license.Trust;
import lic.client.internal.time.Clocks;
import lic.client.internal.wire.ServerMessage;

/** Opens links, and has what their hellos need. */
public final class Dialer {
  private static final int PROTOCOL = 3;

  final Log log;
  final ProcessTable processes;

  private final Trust trust;
  private final Clocks clocks;
  private final Random random;
  private Connection.Network network;
  private String receipt;

  /** {@code random} makes the nonces, so outside tests it must be secure. */
  public Dialer(
      Connection.Network network,
      ProcessTable processes,
      Trust trust,
      Clocks clocks,
      Random random,
      Log log) {
    this.network = network;
    this.processes = processes;
    this.trust = trust;
    this.clocks = clocks;
    this.random = random;
    this.log = log;
  }

  /** Begins to connect to a server, and to verify it. */
  public Link dial(Address address) {
    log.write("connecting", "address", address);
    var link = new Link(address, this, clocks);
    link.attach(network.dial(address, link));
    return link;
  }

  /** The diagnostic log of the client. */
  public Log log() {
    return log;
  }

  /** What is known of the vendor's licenses. */
  public Trust trust() {
    return trust;
  }

  /**
   * Each later hello repeats the newest receipt, so that servers notice if all of them have lost
   * data.
   */
  public void keepReceipt(ServerMessage message) {
    receipt = message.receipt() == null ? receipt : message.receipt();
  }

  /** Later dials use this network, and prove its access. */
  public void use(Connection.Network next) {
    network = next;
  }

  void prefetch(List<Address> addresses) {
    network.prefetch(addresses);
  }

  /** Whether the servers are hosted. Only their record has their present addresses. */
  public boolean isHosted() {
    return network.access() != null;
  }

  JsonObject hello(String certificateSha256) {
    String nonce = Encodings.randomId(random, 32);
    Access access = network.access();
    return JsonObject.EMPTY
        .with("t", "hello")
        .with("protocol", JsonObject.EMPTY.with("min", PROTOCOL).with("max", PROTOCOL))
        .with("nonce", nonce)
        .with("agent", "lic-java " + Release.VERSION)
        .with("licenseHash", trust.licenseHash())
        .with("relay", true)
        .with("patient", true)
        .with("receipt", receipt)
        .with("process", processes.own().orElse(null))
        .with("access", access == null ? null : access.prove(nonce, certificateSha256));
  }
}
