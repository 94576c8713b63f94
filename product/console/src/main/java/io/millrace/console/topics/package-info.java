/** Lists, describes and changes topics for the console. */
@NullMarked
package io.millrace.console.topics;

import org.jspecify.annotations.NullMarked;
