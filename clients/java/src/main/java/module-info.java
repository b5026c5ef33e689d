/** Floating licenses from lic servers. */
module lic.client {
  requires static java.logging;

  exports lic.client;
}
