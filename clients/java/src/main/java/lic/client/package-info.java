/**
 * Floating licenses from lic servers. Begin with {@link lic.client.LicenseClient}.
 *
 * <p>Every error is a {@link lic.client.LicenseException} with a stable code. All classes are
 * thread-safe, except the builder.
 */
package lic.client;
