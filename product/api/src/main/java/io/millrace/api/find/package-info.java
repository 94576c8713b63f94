/** The request and the response of a search for records in several topics. */
@NullMarked
package io.millrace.api.find;

import org.jspecify.annotations.NullMarked;
