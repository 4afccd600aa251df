/** The object key with which Pulumi marks a secret or another special value, in a state, an event or a hook's input. */
export const secretSignature = "4dabf18193072939515e22adb298388d";
