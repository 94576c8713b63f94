/** The produce routes of Confluent's REST Proxy, versions 2 and 3. */
@NullMarked
package io.millrace.rest.proxy;

import org.jspecify.annotations.NullMarked;
