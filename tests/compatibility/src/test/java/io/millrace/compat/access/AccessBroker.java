package io.millrace.compat.access;

import io.millrace.compat.JavaClients;
import io.millrace.compat.PlainLogins;
import io.millrace.compat.RawConnection;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;

/** Millrace or Apache Kafka with the users of {@link AccessUsers}, who log in with PLAIN and a password that is their name. */
final class AccessBroker implements AutoCloseable {
    private static final Map<String, String> SETTINGS = Map.of(
            "group.initial.rebalance.delay.ms",
            "0",
            "offsets.topic.num.partitions",
            "1",
            "offsets.commit.timeout.ms",
            "60000",
            "share.coordinator.state.topic.num.partitions",
            "1",
            "transaction.state.log.num.partitions",
            "1",
            "auto.create.topics.enable",
            "false",
            "log.retention.ms",
            "-1",
            "group.consumer.max.session.timeout.ms",
            "600000",
            "group.consumer.session.timeout.ms",
            "600000");

    private final StartedBroker broker;
    private final Admin admin;
    private final Map<String, Uuid> topicIds = new HashMap<>();

    private AccessBroker(StartedBroker broker, Properties login) {
        this.broker = broker;
        login.put("bootstrap.servers", broker.bootstrap());
        login.put("security.protocol", "SASL_PLAINTEXT");
        this.admin = Admin.create(login);
    }

    /** Its users stand in the configuration, as PLAIN needs it there. */
    static AccessBroker apacheKafka(Collection<String> users) {
        var settings = new HashMap<>(SETTINGS);
        settings.putAll(PlainLogins.apacheKafkaSettings(users));
        var login = new Properties();
        login.putAll(PlainLogins.adminLogin());
        return new AccessBroker(StartedBroker.startOracle("oracle-acls", settings), login);
    }

    static AccessBroker millrace(Collection<String> users) {
        var settings = new HashMap<>(SETTINGS);
        settings.putAll(Map.of(
                "listener.security.protocol.map",
                "PLAINTEXT:SASL_PLAINTEXT",
                "sasl.enabled.mechanisms",
                "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512"));
        var broker = StartedBroker.start("acls", settings);
        var login = new Properties();
        try (var file = Files.newBufferedReader(broker.home().resolve("data/client.properties"))) {
            login.load(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        var started = new AccessBroker(broker, login);
        var passwords = new ArrayList<UserScramCredentialAlteration>();
        passwords.add(password(AccessUsers.SUPER_USER));
        users.forEach(user -> passwords.add(password(user)));
        JavaClients.done(started.admin.alterUserScramCredentials(passwords).all());
        return started;
    }

    private static UserScramCredentialUpsertion password(String user) {
        return new UserScramCredentialUpsertion(
                user, new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096), user);
    }

    void create(Collection<AclBinding> acls, List<String> topics) {
        var created = admin.createTopics(
                topics.stream().map(topic -> new NewTopic(topic, 1, (short) 1)).toList());
        for (var topic : topics) {
            topicIds.put(topic, JavaClients.done(created.topicId(topic)));
        }
        JavaClients.done(admin.createAcls(acls).all());
    }

    /** The id of a topic; one that no topic has if there is none with the name. */
    Uuid id(String topic) {
        return topicIds.getOrDefault(topic, new Uuid(7, topic.hashCode()));
    }

    Admin admin() {
        return admin;
    }

    /** Opens a connection on which the user has logged in. */
    RawConnection connect(String user) throws IOException {
        return PlainLogins.logIn(new RawConnection(broker.port()), user);
    }

    @Override
    public void close() {
        admin.close();
        broker.close();
    }
}
