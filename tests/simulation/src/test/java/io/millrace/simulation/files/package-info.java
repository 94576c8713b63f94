/** Faults of whole files and directories on the disk of a stopped broker. */
@NullMarked
package io.millrace.simulation.files;

import org.jspecify.annotations.NullMarked;
