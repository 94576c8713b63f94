package io.millrace.cli.acl;

import io.millrace.cli.command.CliException;
import io.millrace.insight.change.AclText;
import io.millrace.security.acl.AclPatterns;
import io.millrace.security.acl.SubjectAcls;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.Resource;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options that name a user, resources and operations, for all commands about ACLs. */
final class AclOptions {
    private static final String ANY = "*";

    @Option(names = "--user", paramLabel = "NAME", description = "The user; '*' stands for all.")
    @Nullable
    String user;

    @Option(
            names = "--principal",
            paramLabel = "TYPE:NAME",
            description = "Instead of --user: Group:NAME, or a certificate's name such as 'User:CN=app,O=acme'.")
    @Nullable
    String principal;

    @Option(
            names = "--host",
            paramLabel = "ADDRESS",
            description = "Only for clients with this IP address, or in a range such as 10.0.0.0/8.")
    @Nullable
    String host;

    @Option(
            names = "--topic",
            paramLabel = "TOPIC",
            description = "A topic; 'orders*' for all whose names begin with orders. Can be repeated.")
    List<String> topics = new ArrayList<>();

    @Option(names = "--group", paramLabel = "GROUP", description = "A consumer group, or 'app*' as for topics.")
    List<String> groups = new ArrayList<>();

    @Option(
            names = "--transactional-id",
            paramLabel = "ID",
            description = "A producer's transactional id, or 'app*' as for topics.")
    List<String> transactionalIds = new ArrayList<>();

    @Option(
            names = "--subject",
            paramLabel = "SUBJECT",
            description = "A subject of the schema registry, or 'app*' as for topics.")
    List<String> subjects = new ArrayList<>();

    @Option(names = "--cluster", description = "The cluster: its brokers, users, ACLs and configuration.")
    boolean cluster;

    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            description = "With --role: the topics, groups, transactional ids and subjects whose names begin so."
                    + " A reader gets only the groups that --group names.")
    @Nullable
    String prefix;

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            description = "Instead of operations: viewer (no records), reader, writer or owner.")
    @Nullable
    AclRole role;

    @Option(names = "--read", description = "Read records and schemas, join groups and commit offsets.")
    boolean read;

    @Option(names = "--write", description = "Write records, register schemas, use a transactional id.")
    boolean write;

    @Option(names = "--create", description = "Create topics.")
    boolean create;

    @Option(names = "--delete", description = "Delete topics, records, groups or schemas.")
    boolean delete;

    @Option(names = "--alter", description = "Add partitions; on the cluster: change users, ACLs and replicas.")
    boolean alter;

    @Option(names = "--describe", description = "See that it exists. --read, --write, --delete and --alter include it.")
    boolean describe;

    @Option(names = "--alter-configs", description = "Change configurations, and see them.")
    boolean alterConfigs;

    @Option(names = "--describe-configs", description = "See configurations.")
    boolean describeConfigs;

    @Option(names = "--cluster-action", description = "Act as a broker, where brokers do not use TLS.")
    boolean clusterAction;

    @Option(names = "--all", description = "Every operation.")
    boolean all;

    /** The principal in Kafka's notation; null if none is given. */
    @Nullable
    String principalOrNull() {
        if (user != null && principal != null) {
            throw CliException.usage("Give either --user or --principal.");
        }
        if (principal != null && principal.indexOf(':') <= 0) {
            throw CliException.usage("'" + principal + "' is not a principal: write TYPE:NAME, such as User:ann.");
        }
        return user == null ? principal : "User:" + user;
    }

    String requirePrincipal() {
        String given = principalOrNull();
        if (given == null) {
            throw CliException.usage("Whose access? Give --user NAME or --principal Group:NAME.");
        }
        return given;
    }

    List<ResourcePattern> resources() {
        List<ResourcePattern> resources = new ArrayList<>();
        topics.forEach(name -> resources.add(AclPatterns.of(ResourceType.TOPIC, name)));
        groups.forEach(name -> resources.add(AclPatterns.of(ResourceType.GROUP, name)));
        transactionalIds.forEach(name -> resources.add(AclPatterns.of(ResourceType.TRANSACTIONAL_ID, name)));
        subjects.forEach(name -> resources.add(AclPatterns.of(ResourceType.TOPIC, SubjectAcls.PREFIX + name)));
        if (cluster) {
            resources.add(new ResourcePattern(ResourceType.CLUSTER, Resource.CLUSTER_NAME, PatternType.LITERAL));
        }
        return resources;
    }

    /** The ACLs that the options describe, for {@code add} and {@code check}. */
    List<AclBinding> requireAcls(AclPermissionType permission) {
        if (role != null) {
            if (permission == AclPermissionType.DENY) {
                throw CliException.usage("A role only allows. With --deny, give operations such as --read.");
            }
            return requireRole(role, role::granted);
        }
        requireNoPrefix();
        List<AclOperation> operations = requireOperations();
        return acls(requireResources(), _ -> operations, permission);
    }

    void requireNoPrefix() {
        if (prefix != null) {
            throw CliException.usage(
                    "--prefix needs --role. For single operations, write for example --topic 'PREFIX*'.");
        }
    }

    /** The ACLs to list or remove for a role. They include a reader's groups of the prefix, which clusters have from earlier releases. */
    List<AclBinding> requireRole(AclRole chosen) {
        return requireRole(chosen, chosen::resources);
    }

    private List<AclBinding> requireRole(AclRole chosen, Function<String, List<ResourcePattern>> ofPrefix) {
        if (!operations().isEmpty()) {
            throw CliException.usage("Give either --role or operations such as --read.");
        }
        if (prefix == null ? resources().isEmpty() : prefix.isEmpty()) {
            throw CliException.usage(
                    "A role for what? Give --prefix, such as --prefix billing. ('*' stands for all names).");
        }
        for (ResourcePattern resource : resources()) {
            if (chosen.operations(resource).isEmpty()) {
                throw CliException.usage(
                        "The role " + AclText.word(chosen) + " has no operation on " + AclText.resource(resource)
                                + ". Leave that out, and add it with operations such as --describe.");
            }
        }
        Set<ResourcePattern> resources = new LinkedHashSet<>(resources());
        if (prefix != null) {
            resources.addAll(ofPrefix.apply(prefix));
        }
        return acls(resources, chosen::operations, AclPermissionType.ALLOW);
    }

    private List<AclBinding> acls(
            Collection<ResourcePattern> resources,
            Function<ResourcePattern, List<AclOperation>> operations,
            AclPermissionType permission) {
        String name = requirePrincipal();
        return resources.stream()
                .flatMap(resource -> operations.apply(resource).stream()
                        .map(operation -> new AclBinding(
                                resource,
                                new AccessControlEntry(name, host == null ? ANY : host, operation, permission))))
                .toList();
    }

    private List<ResourcePattern> requireResources() {
        List<ResourcePattern> resources = resources();
        if (resources.isEmpty()) {
            throw CliException.usage(
                    "Access to what? Give --topic, --group, --transactional-id, --subject or --cluster.");
        }
        return resources;
    }

    List<AclOperation> operations() {
        List<AclOperation> operations = new ArrayList<>();
        add(operations, read, AclOperation.READ);
        add(operations, write, AclOperation.WRITE);
        add(operations, create, AclOperation.CREATE);
        add(operations, delete, AclOperation.DELETE);
        add(operations, alter, AclOperation.ALTER);
        add(operations, describe, AclOperation.DESCRIBE);
        add(operations, alterConfigs, AclOperation.ALTER_CONFIGS);
        add(operations, describeConfigs, AclOperation.DESCRIBE_CONFIGS);
        add(operations, clusterAction, AclOperation.CLUSTER_ACTION);
        add(operations, all, AclOperation.ALL);
        return operations;
    }

    private List<AclOperation> requireOperations() {
        List<AclOperation> operations = operations();
        if (operations.isEmpty()) {
            throw CliException.usage("Which operations? Give for example --read or --write, or --role.");
        }
        return operations;
    }

    private static void add(List<AclOperation> operations, boolean chosen, AclOperation operation) {
        if (chosen) {
            operations.add(operation);
        }
    }
}
