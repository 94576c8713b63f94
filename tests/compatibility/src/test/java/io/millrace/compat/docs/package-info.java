/** Reads the Markdown pages of the project, and checks their links and quotations. */
@NullMarked
package io.millrace.compat.docs;

import org.jspecify.annotations.NullMarked;
