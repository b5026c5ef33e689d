package lic.client.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import lic.client.LicenseException;
import org.junit.jupiter.api.function.Executable;

/** Assertions about errors. */
public final class Failures {
  private Failures() {}

  /** Asserts that the action fails with this code. */
  public static LicenseException assertFails(String code, Executable action) {
    LicenseException error = assertThrows(LicenseException.class, action);
    assertEquals(code, error.code(), error.getMessage());
    return error;
  }
}
