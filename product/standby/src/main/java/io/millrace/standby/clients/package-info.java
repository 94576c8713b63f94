/** Operations that tell commands how clients reach the two clusters of a pair, so that client files work after a promotion. */
@NullMarked
package io.millrace.standby.clients;

import org.jspecify.annotations.NullMarked;
