/** Floating licenses from lic servers. */
module lic.client {
  exports lic.client;
}
