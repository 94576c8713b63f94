/** Tests for the launcher scripts. They run the real scripts with a fake Maven and JDK, which record their arguments. */
@NullMarked
package io.millrace.launcher;

import org.jspecify.annotations.NullMarked;
