/** Adapts Netty's epoll transport to connections that are paused. */
@NullMarked
package io.millrace.network.epoll;

import org.jspecify.annotations.NullMarked;
