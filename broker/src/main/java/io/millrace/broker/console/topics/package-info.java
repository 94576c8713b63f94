/** Lists, describes and changes topics for the console. */
@NullMarked
package io.millrace.broker.console.topics;

import org.jspecify.annotations.NullMarked;
