package lic.client.internal.session;

import lic.client.internal.license.Claim;
import lic.client.internal.license.Coverage;
import lic.client.internal.license.Issuer;
import lic.client.internal.license.License;
import lic.client.internal.license.Tally;
import lic.client.internal.license.Verdict;

/** The license that covers a claim, and what it says of the claim. */
record Cover(License license, Verdict.Covered terms) {
  /**
   * Checks what a server has just given. An earlier license of the server counts too, since the
   * answer may be older than a reload. Throws {@code NOT_COVERED}.
   */
  static Cover of(Issuer issuer, Claim claim, double nowMs, Tally held) {
    Verdict first = null;
    for (License license : issuer.licenses()) {
      Verdict verdict = Coverage.check(license.entitlements(), claim, nowMs, held);
      if (verdict instanceof Verdict.Covered terms) {
        return new Cover(license, terms);
      }
      first = first == null ? verdict : first;
    }
    throw ((Verdict.NotCovered) first).toException(claim.wanted().feature());
  }
}
