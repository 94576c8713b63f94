package io.millrace.console.view;

import io.millrace.metadata.TopicImage;
import io.millrace.system.Sha256;
import java.util.Arrays;
import java.util.HexFormat;
import org.apache.kafka.common.utils.Utils;

/**
 * The state on which a form is based. A page gets its token with the data, and sends it back with the change. The change is refused if the
 * state is another one by then. A broker runs the forms for one object in turn. Another broker or a command can still come between check and change.
 *
 * @param subject names what the form changes, at the start of a sentence
 * @param token a hash of the state
 */
public record Basis(String subject, String token) {
    /** The name of the token in requests and answers. */
    public static final String FIELD = "basis";

    private static final String ABSENT = "absent";
    private static final int TOKEN_BYTES = 12;

    /** @param state values whose text is the same on all brokers, and has no secret */
    public static Basis of(String subject, Object... state) {
        byte[] hash = Sha256.newDigest().digest(Utils.utf8(Arrays.toString(state)));
        return new Basis(subject, HexFormat.of().formatHex(hash, 0, TOKEN_BYTES));
    }

    public static Basis absent(String subject) {
        return new Basis(subject, ABSENT);
    }

    /** The id tells a topic from an earlier one of the same name. */
    public static Basis ofTopic(ConsoleView view, String name) {
        return view.findTopic(name).map(Basis::ofTopic).orElse(absent("Topic " + name));
    }

    public static Basis ofTopic(TopicImage topic) {
        return of("Topic " + topic.name(), topic.id(), topic.partitions().size());
    }

    boolean isAbsent() {
        return token.equals(ABSENT);
    }

    /** The basis of a part of this subject, such as one of its settings. */
    public Basis part(String partSubject, Object... state) {
        return isAbsent() ? this : of(partSubject, token, Arrays.toString(state));
    }

    /** A request without a token is based on nothing, as that for a new user is. */
    public void requireUnchanged(ConsoleRequest request) throws ConsoleException {
        if (request.find(FIELD).filter(sent -> !sent.equals(token)).isPresent()) {
            throw new ConsoleException(
                    isAbsent()
                            ? subject
                                    + " was not found. Somebody may have deleted it after this form was opened. Nothing was changed."
                            : subject
                                    + " has changed since this form was opened, so your change was not made. Close the form, and open it again.");
        }
    }
}
