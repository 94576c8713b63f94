/** Tests with old versions of the Java client. Each version runs the same program in a separate JVM. */
@NullMarked
package io.millrace.compat.oldjava;

import org.jspecify.annotations.NullMarked;
