/** Tests for the module and package structure of ARCHITECTURE.md. */
@NullMarked
package io.millrace.architecture;

import org.jspecify.annotations.NullMarked;
