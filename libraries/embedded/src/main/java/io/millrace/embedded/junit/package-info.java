/** The extension for JUnit 5 and 6: see {@link io.millrace.embedded.junit.MillraceTest}. */
@NullMarked
package io.millrace.embedded.junit;

import org.jspecify.annotations.NullMarked;
