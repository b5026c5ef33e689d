/** The advice for a network whose gateway answers in place of the address that was dialled. */
export const signInAdvice = 'If this network has a captive portal, sign in with a browser.';
