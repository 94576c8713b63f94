package io.millrace.server.settings;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerRegistration.Endpoint;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.standby.FailoverCluster;
import io.millrace.security.ClientFile;
import io.millrace.security.OwnerOnlyFile;
import io.millrace.security.tls.ClientFileTrust;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Utils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the client file of the first user up to date: its addresses, so that it works while one broker is down, and its trust in the other
 * cluster of a pair. Changes only a file with a comment that announces updates. Called on the metadata log's thread; writes on another one.
 */
public final class ClientFileUpdates implements MetadataLog.ImageListener {
    private static final Logger LOG = LoggerFactory.getLogger(ClientFileUpdates.class);
    private static final String MARK =
            "# In its data directory, the broker updates the next line. Remove this comment to set your own addresses.\n";
    private static final Pattern MARKED = Pattern.compile(Pattern.quote(MARK) + "bootstrap\\.servers=(.*)");

    private final Path file;
    private final Endpoint own;
    private final Executor blocking;
    private volatile String latest = "";
    private volatile Optional<String> otherCertificates = Optional.empty();

    /** @param own this broker's address of the listener that the file is for */
    public ClientFileUpdates(Path file, Endpoint own, Executor blocking) {
        this.file = file;
        this.own = own;
        this.blocking = blocking;
    }

    /** The comment and the line with the addresses. */
    public static String bootstrap(Endpoint own, ClusterImage image) {
        Stream<Endpoint> all = image.brokers().values().stream()
                .sorted(Comparator.comparingInt(BrokerRegistration::id))
                .flatMap(broker -> broker.endpoints().stream())
                .filter(each -> each.listener().equals(own.listener()) && each.protocol() == own.protocol());
        return MARK
                + ClientFile.bootstrapLine(Stream.concat(Stream.of(own), all)
                        .map(each -> Utils.formatAddress(each.host(), each.port()))
                        .distinct());
    }

    /** The addresses for a file that replaces another. If the broker has updated that one for the same listener, it continues to do so. */
    public static String bootstrapReplacing(String oldText, List<String> running) {
        Matcher marked = MARKED.matcher(oldText);
        List<String> known = marked.find() ? List.of(marked.group(1).split(",", -1)) : List.of();
        return Collections.disjoint(known, running)
                ? ClientFile.bootstrapLine(running.stream())
                : MARK
                        + ClientFile.bootstrapLine(
                                Stream.concat(running.stream(), known.stream()).distinct());
    }

    @Override
    public void changed(ClusterImage before, ClusterImage after, ImageDelta delta) {
        String bootstrap = latest.isEmpty() || !delta.brokers().isEmpty() ? bootstrap(own, after) : latest;
        Optional<String> certificates =
                after.state().get(StateParts.FAILOVER_CLUSTER).flatMap(FailoverCluster::certificates);
        if (!bootstrap.equals(latest) || !certificates.equals(otherCertificates)) {
            latest = bootstrap;
            otherCertificates = certificates;
            blocking.execute(this::update);
        }
    }

    /** One thread at a time, or older addresses could replace newer ones. */
    private synchronized void update() {
        if (!Files.exists(file)) {
            return;
        }
        edit(
                "the addresses of the brokers",
                text -> MARKED.matcher(text).replaceFirst(Matcher.quoteReplacement(latest)));
        otherCertificates.ifPresent(certificates ->
                edit("the authority of the other cluster", text -> ClientFileTrust.alsoTrusting(text, certificates)));
        try {
            ClientFileTrust.requireAuthority(Files.readString(file, StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            LOG.warn(
                    "Correct {} and its copies: {}", file, e.getMessage()); // an earlier release has written such files
        }
    }

    private interface Edit {
        String apply(String text) throws IOException;
    }

    private void edit(String addition, Edit edit) {
        try {
            String text = Files.readString(file);
            String updated = text.contains(MARK) ? edit.apply(text) : text;
            if (!updated.equals(text)) {
                OwnerOnlyFile.write(file, updated);
            }
        } catch (IOException e) {
            LOG.warn("Cannot update {}: {}. Add {} yourself", file, e.toString(), addition);
        }
    }
}
