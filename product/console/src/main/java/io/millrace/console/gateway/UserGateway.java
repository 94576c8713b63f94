package io.millrace.console.gateway;

import io.millrace.api.report.ActivityQuery.Subject;
import io.millrace.api.report.ActivityReport;
import io.millrace.api.report.ActivityRows.TrafficRow;
import io.millrace.api.report.ReportCall;
import io.millrace.broker.api.Await;
import io.millrace.broker.operation.OperationContext;
import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleView;
import io.millrace.console.view.JsonObject;
import io.millrace.console.view.SubjectPage;
import io.millrace.coordinator.group.state.Group;
import io.millrace.formats.registry.RegistryClient;
import io.millrace.insight.lag.ConsumerLag.PartitionLag;
import io.millrace.insight.lag.GroupPosition;
import io.millrace.insight.lag.LeaderLogs.Range;
import io.millrace.insight.lag.RemoteLeaders;
import io.millrace.insight.verdict.ClusterFacts;
import io.millrace.insight.verdict.GroupFacts.GroupMember;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.config.CordonedLogDirs;
import io.millrace.network.user.UserRequests;
import io.millrace.protocol.ForwardedUser;
import io.millrace.protocol.TokenPrincipal;
import io.millrace.protocol.operation.OperationClient;
import io.millrace.security.acl.Authorizer;
import io.millrace.security.acl.ClientAccess;
import io.millrace.security.acl.SubjectAcls;
import io.millrace.security.admission.Charge;
import io.millrace.security.admission.Requester;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * Serves the pages of one user. Records and changes are Kafka requests in the user's name, which pass the handlers and quotas of the Kafka
 * port on the broker that serves them. Metadata and reports are read as the broker, and filtered by the user's ACLs.
 */
public final class UserGateway implements ConsoleView {
    private static final String CLIENT_ID = "console";
    private static final int DOWNLOAD_WAIT_MS = 8_000;

    private final ConsoleSources sources;

    private final ClientAccess access;
    private final UserRequests requests;
    private final GroupReports groups;
    private final Supplier<Charge> memory;

    /** Builds the answer of a page. */
    public interface Work {
        JsonObject run(ConsoleView view) throws ConsoleException, IOException;
    }

    /**
     * @param eventLoop one thread, which runs the handlers of this broker
     * @param memory returns the charge of the request once it is admitted
     */
    public UserGateway(
            ConsoleSources sources,
            Executor blocking,
            ScheduledExecutorService eventLoop,
            KafkaPrincipal principal,
            InetAddress address,
            Supplier<Charge> memory) {
        this.sources = sources;
        this.memory = memory;
        this.requests = new UserRequests(
                sources.broker(), new ForwardedUser(principal, address, CLIENT_ID), blocking, eventLoop);
        this.access = requests.access();
        this.groups = new GroupReports(sources, access);
    }

    public Requester requester() {
        return Requester.of(access);
    }

    public void requireOnSomeTopic(AclOperation operation) {
        if (!allowsOnAny(operation, ResourceType.TOPIC)) {
            require(operation, ResourceType.TOPIC, ResourcePattern.WILDCARD_RESOURCE);
        }
    }

    /** Runs a page, and counts its CPU time for the user's request quota. */
    public JsonObject serve(Work page) throws ConsoleException, IOException {
        requests.requireRequestQuota();
        long begun = requests.beginWork();
        try {
            return page.run(this);
        } catch (IOException e) {
            UserRegistry.throwRefusal(e);
            throw e;
        } finally {
            requests.endWork(begun);
        }
    }

    @Override
    public void useMemory(long bytes) throws IOException {
        memory.get().use(bytes);
    }

    @Override
    public String user() {
        return access.principal().getName();
    }

    @Override
    public String displayName() {
        return TokenPrincipal.displayName(access.login());
    }

    @Override
    public boolean allowsOnAny(AclOperation operation, ResourceType type) {
        return access.allowsOnAny(operation, type);
    }

    /** A name that no ACL matches is decided as the wildcard is. */
    @Override
    public boolean seesAll() {
        return access.isUnrestricted()
                || Stream.of(ResourceType.TOPIC, ResourceType.GROUP)
                        .allMatch(type -> allows(AclOperation.DESCRIBE, type, ResourcePattern.WILDCARD_RESOURCE)
                                && image().access().acls().stream()
                                        .map(AclBinding::pattern)
                                        .filter(each -> each.resourceType() == type
                                                && SubjectAcls.subject(type, each.name())
                                                        .isEmpty())
                                        .allMatch(each -> allows(AclOperation.DESCRIBE, type, each.name())));
    }

    @Override
    public boolean allows(AclOperation operation, ResourceType type, String name) {
        return access.allows(operation, type, name);
    }

    @Override
    public boolean allowsOnCluster(AclOperation operation) {
        return access.allowsOnCluster(operation);
    }

    @Override
    public void require(AclOperation operation, ResourceType type, String name) {
        requests.require(operation, type, name);
    }

    @Override
    public void requireOnCluster(AclOperation operation) {
        access.requireOnCluster(operation);
    }

    @Override
    public <T extends ApiMessage> T send(int broker, short version, ApiMessage request, T response) throws IOException {
        ApiKeys key = ApiKeys.forId(request.apiKey());
        requests.requireByteQuota(key, broker);
        try {
            return Await.response(requests.send(broker, key, version, request, response));
        } catch (IOException e) {
            if (e.getCause() instanceof ApiException refusal) {
                throw refusal;
            }
            throw e;
        }
    }

    @Override
    public Map<TopicPartition, Range> ranges(List<TopicPartition> partitions) {
        partitions.stream().map(TopicPartition::topic).distinct().forEach(this::requireVisible);
        return sources.leaders().ranges(partitions);
    }

    @Override
    public long offsetAt(TopicPartition id, long timestampMs) throws IOException {
        requireVisible(id.topic());
        return sources.leaders().offsetAt(id, timestampMs);
    }

    private void requireVisible(String topic) {
        require(AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
    }

    @Override
    public Map<TopicPartition, Long> stableEnds(Collection<TopicPartition> partitions) throws IOException {
        Map<Integer, List<TopicPartition>> byLeader = new HashMap<>();
        for (TopicPartition id : partitions) {
            byLeader.computeIfAbsent(leader(id), _ -> new ArrayList<>()).add(id);
        }
        Map<TopicPartition, Long> ends = new HashMap<>();
        for (var led : byLeader.entrySet()) {
            ends.putAll(new RemoteLeaders(requests).stableEnds(led.getKey(), led.getValue()));
        }
        return ends;
    }

    @Override
    public PartitionData fetch(TopicPartition id, long offset, int maxBytes, boolean again) throws IOException {
        require(AclOperation.READ, ResourceType.TOPIC, id.topic());
        int leader = leader(id);
        if (!again) {
            requests.requireByteQuota(ApiKeys.FETCH, leader);
        }
        return new RemoteLeaders(requests)
                .read(leader, id, offset, maxBytes, IsolationLevel.READ_COMMITTED, DOWNLOAD_WAIT_MS);
    }

    private int leader(TopicPartition id) throws IOException {
        return ConsoleView.leader(image().topics().get(id.topic()), id);
    }

    private ClusterImage image() {
        return sources.metadata().image();
    }

    @Override
    public Uuid clusterId() {
        return image().clusterId();
    }

    @Override
    public String clusterName() {
        return sources.config().clusterName(image());
    }

    @Override
    public int brokerId() {
        return sources.brokerId();
    }

    @Override
    public int controllerId() {
        return sources.controller().getAsInt();
    }

    @Override
    public List<BrokerRegistration> brokers() {
        return image().brokers().values().stream()
                .sorted(Comparator.comparingInt(BrokerRegistration::id))
                .toList();
    }

    @Override
    public boolean isCordoned(BrokerRegistration broker) {
        requireOnCluster(AclOperation.DESCRIBE);
        return CordonedLogDirs.coverAll(image(), broker);
    }

    @Override
    public String cordonedLogDirs(int brokerId) {
        requireOnCluster(AclOperation.DESCRIBE);
        return CordonedLogDirs.dynamicValue(image(), brokerId);
    }

    @Override
    public boolean isInMaintenance(BrokerRegistration broker) {
        requireOnCluster(AclOperation.DESCRIBE);
        return image().moves().isInMaintenance(broker.id());
    }

    @Override
    public boolean seesTopic(String name) {
        return access.allows(AclOperation.DESCRIBE, ResourceType.TOPIC, name);
    }

    @Override
    public List<TopicImage> topics() {
        return image().topics().values().stream()
                .filter(topic -> seesTopic(topic.name()))
                .sorted(Comparator.comparing(TopicImage::name))
                .toList();
    }

    @Override
    public Optional<TopicImage> findTopic(String name) {
        return image().topic(name).filter(_ -> seesTopic(name));
    }

    /** Asks as the broker: every user sees how many brokers run. */
    @Override
    public List<Integer> silentBrokers() {
        var asBroker =
                new OperationContext(sources.broker().operations(), ClientAccess.UNRESTRICTED, false, _ -> false);
        return ReportCall.read(asBroker, Subject.TRAFFIC, "", TrafficRow.class).missingBrokers();
    }

    @Override
    public TopicImage topic(String name, AclOperation operation) throws ConsoleException {
        require(operation, ResourceType.TOPIC, name);
        return image().topic(name).orElseThrow(() -> new ConsoleException("There is no topic " + name));
    }

    @Override
    public Map<String, TopicImage> placement() {
        requireOnCluster(AclOperation.DESCRIBE);
        return image().topics();
    }

    @Override
    public List<Account> accounts() {
        requireOnCluster(AclOperation.DESCRIBE);
        Authorizer authorizer = sources.network().authorizer();
        return new TreeMap<>(image().users())
                .entrySet().stream()
                        .map(each -> new Account(
                                each.getKey(),
                                each.getValue().keySet().stream().sorted().toList(),
                                authorizer.isUnrestricted(new KafkaPrincipal(KafkaPrincipal.USER_TYPE, each.getKey())),
                                image().access().groups().ofUser(each.getKey()).stream()
                                        .sorted()
                                        .toList(),
                                each.getValue().values().stream()
                                        .mapToInt(credential -> Arrays.hashCode(credential.salt()))
                                        .sum()))
                        .toList();
    }

    @Override
    public Collection<AclBinding> acls() {
        requireOnCluster(AclOperation.DESCRIBE);
        return image().access().acls();
    }

    @Override
    public long deletedTopicRetentionMs() {
        return sources.activity().local().deletedTopicRetentionMs();
    }

    @Override
    public boolean enforcesAcls() {
        return sources.network().authorizer().isEnforced();
    }

    @Override
    public Map<ClientQuotaEntity, ? extends Map<String, Double>> quotas() {
        requireOnCluster(AclOperation.DESCRIBE_CONFIGS);
        return image().access().quotas();
    }

    @Override
    public RegistryClient registry() {
        return new UserRegistry(sources, access, memory.get()).client();
    }

    @Override
    public boolean hasExternalRegistry() {
        return sources.externalRegistry().isPresent();
    }

    @Override
    public boolean mayHaveSchemas() {
        return hasExternalRegistry() || InternalTopics.schemas(image()).isPresent();
    }

    @Override
    public SubjectPage subjects(String search, int from, int limit) throws IOException {
        return new UserRegistry(sources, access, memory.get()).page(search, from, limit);
    }

    @Override
    public List<String> subjectsWithPrefix(String prefix) throws IOException {
        return new UserRegistry(sources, access, memory.get()).withPrefix(prefix);
    }

    @Override
    public <R extends Record> ActivityReport<R> report(Subject subject, String argument, Class<R> row)
            throws IOException {
        return ReportCall.read(operations(), subject, argument, row);
    }

    @Override
    public OperationClient operations() {
        return requests.operations();
    }

    @Override
    public ClusterFacts facts() {
        return new UserFacts(this, groups, image(), sources.config());
    }

    @Override
    public Groups groups(Predicate<String> ids) {
        return groups.read(ids);
    }

    @Override
    public Map<String, List<PartitionLag>> lags(Map<String, Map<TopicPartition, GroupPosition>> positions) {
        return groups.lags(positions);
    }

    @Override
    public List<GroupMember> members(Group group) throws ConsoleException, IOException {
        require(AclOperation.DESCRIBE, ResourceType.GROUP, group.id());
        return new MemberRows(groups, group).read();
    }

    @Override
    public long stableOffset(TopicPartition id) throws IOException {
        requireVisible(id.topic());
        return groups.stableOffset(leader(id), id);
    }
}
