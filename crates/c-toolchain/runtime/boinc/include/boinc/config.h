/* BOINC's configure script writes this file. Its sample application includes it, and so do the
 * applications that began as copies of the sample. Our headers need no settings. */
