using System.Text.Json.Nodes;
using Swim.Cli;
using Xunit;
using YamlDotNet.Core;
using YamlDotNet.Serialization;

namespace Swim.Client.Tests.Cli;

/// <summary>
/// Tests the output of <c>swim compose</c>. tests/integration/compose/run.sh also passes it to Compose, and starts its services.
/// </summary>
public sealed class ComposeCommandTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("swim-compose-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task Each_node_has_its_own_name_ports_and_volume()
    {
        var file = await ResolveAsync("--nodes", "12", "--port", "9000");

        Assert.Equal(Enumerable.Range(0, 12).Select(static node => $"n{node}"), Keys(file["services"]));
        Assert.Equal(Keys(file["services"]), Keys(file["volumes"]));
        var last = file["services"]!["n11"]!;
        Assert.Equal(["127.0.0.1:9110:7400", "127.0.0.1:9111:7401"], Items(last["ports"]));
        Assert.Equal(["n11:/data"], Items(last["volumes"]));
        Assert.Equal("n11", Variable(last, "SWIM_ADVERTISE"));
        Assert.Equal(["n0"], Keys(file["services"]).Where(node => Variable(file["services"]![node], "SWIM_BOOTSTRAP") == "true"));
    }

    [Theory]
    [InlineData("")]
    [InlineData("--zones 3 --tls --worker mailer:1 --env SWIM_SLOTS=8 --port 9000 --publish 0.0.0.0 --build DIR")]
    public async Task Adding_nodes_or_workers_changes_no_existing_node(string options)
    {
        string[] common = [.. Words(options).Select(word => word == "DIR" ? BuildDirectory("swim") : word)];
        var large = (await ResolveAsync([.. common, "--nodes", "30", "--worker", "billing:2"]))["services"]!;

        foreach (var nodes in new[] { 1, 2, 3, 4, 11 })
        {
            var small = (await ResolveAsync([.. common, "--nodes", $"{nodes}"]))["services"]!;
            for (var node = 0; node < nodes; node++) Assert.Equal(small[$"n{node}"]!.ToJsonString(), large[$"n{node}"]!.ToJsonString());
        }
    }

    [Fact]
    public async Task Every_service_returns_after_a_reboot_but_a_node_that_has_left_stays_idle()
    {
        var services = (await ResolveAsync("--worker", "mailer:1"))["services"]!.AsObject();

        Assert.All(services, static service => Assert.Equal("unless-stopped", (string?)service.Value!["restart"]));
        Assert.Equal(["node", "--idle-after-leave"], Items(services["n2"]!["command"]));
    }

    [Theory]
    [InlineData("", "1024m")]
    [InlineData("--memory 256m", "256m")]
    [InlineData("--memory 1.5GB", "1536m")]
    [InlineData("--memory 4Gi --env SWIM_MEMORY_MIB=2048", "4096m")]
    public async Task Each_node_has_a_memory_limit(string options, string expected) => Assert.All(
        (await ResolveAsync(Words(options)))["services"]!.AsObject(), node => Assert.Equal(expected, (string?)node.Value!["mem_limit"]));

    [Theory]
    [InlineData("2", "a b a b")]
    [InlineData("5", "a b c d")]
    [InlineData("no, 1.0,null", "no 1.0 null no")]
    public async Task Zones_are_assigned_in_rotation(string zones, string expected) => Assert.Equal(Words(expected),
        (await ResolveAsync("--nodes", "4", "--zones", zones))["services"]!.AsObject().Select(static n => Variable(n.Value, "SWIM_ZONE")));

    [Fact]
    public async Task Workers_get_every_address_and_their_own_token_but_no_keys()
    {
        var file = await ResolveAsync("--nodes", "4", "--worker", "mailer:1", "--tls", "--worker", "billing:2");

        var mailer = file["services"]!["mailer"]!;
        Assert.Equal(["SWIM_SERVER", "SWIM_TOKEN_FILE"], Keys(mailer["environment"]));
        Assert.Equal("n0:7400,n1:7400,n2:7400,n3:7400", Variable(mailer, "SWIM_SERVER"));
        Assert.Equal("/run/secrets/mailer.token", Variable(mailer, "SWIM_TOKEN_FILE"));
        Assert.Equal(["mailer.token"], Items(mailer["secrets"]));
        Assert.Equal(["swim-keys"], Items(file["services"]!["n3"]!["secrets"]));
        Assert.Equal(["swim-keys", "mailer.token", "billing.token"], Keys(file["secrets"]));
    }

    [Theory]
    [InlineData("", "off")]
    [InlineData("--tls", "on")]
    [InlineData("--tls on", "on")]
    [InlineData("--tls=true", "on")]
    [InlineData("--tls off", "off")]
    public async Task Tls_is_a_switch_with_an_optional_value(string options, string expected) =>
        Assert.Equal(expected, Variable((await ResolveAsync(Words(options)))["services"]!["n0"], "SWIM_TLS"));

    [Theory]
    [InlineData("registry.example.org:5000/team/mail.sender:1.2", "mail-sender", "registry.example.org:5000/team/mail.sender:1.2")]
    [InlineData("app@sha256:0123456789abcdef0123456789abcdef", "app", "app@sha256:0123456789abcdef0123456789abcdef")]
    [InlineData("night_shift=app:1", "night_shift", "app:1")]
    [InlineData("true:1", "true", "true:1")]
    [InlineData("007:1", "007", "007:1")]
    public async Task A_worker_is_named_after_its_image(string worker, string name, string image) =>
        Assert.Equal(image, (string?)(await ResolveAsync("--worker", worker))["services"]![name]!["image"]);

    [Theory]
    [InlineData("Mail Sender", "mail-sender")]
    [InlineData("a=b #c 'd' {e}", "a-b-c-d-e")]
    [InlineData("${HOME}$x", "home-x")]
    [InlineData("郵便", "worker")]
    public async Task A_worker_is_named_after_its_directory(string directoryName, string name)
    {
        var directory = BuildDirectory(directoryName);

        var worker = (await ResolveAsync("--worker", directory + Path.DirectorySeparatorChar))["services"]![name]!;

        Assert.Equal(directory.Replace('\\', '/').Replace("$", "$$", StringComparison.Ordinal), (string?)worker["build"]);
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("off", "off")]
    [InlineData("""a: "b" \n # c=d """, """a: "b" \n # c=d """)]
    [InlineData("$HOME ${A:-b} $$", "$$HOME $${A:-b} $$$$")]
    public async Task Values_are_quoted_and_never_interpolated(string value, string expected) => Assert.Equal(expected,
        Variable((await ResolveAsync("--env", $"SWIM_CLUSTER={value}"))["services"]!["n2"], "SWIM_CLUSTER"));

    [Theory]
    [InlineData("--nodes 0", "--nodes must be from 1 to 1000")]
    [InlineData("--nodes 1001", "--nodes must be from 1 to 1000")]
    [InlineData("--nodes three", "is not a whole number")]
    [InlineData("--zones 0", "--zones must be a number from 1 to 26")]
    [InlineData("--zones 2.5", "--zones must be a number from 1 to 26")]
    [InlineData("--zones 99999999999", "--zones must be a number from 1 to 26")]
    [InlineData("--zones a,,b", "each name must have 1 to")]
    [InlineData("--zones a\nb", "--zones must not contain line breaks")]
    [InlineData("--env A=b\u2028c", "--env must not contain line breaks")]
    [InlineData("--tls offer", "must be on or off")]
    [InlineData("--memory 1024", "must be a number with the unit m or g")]
    [InlineData("--memory 99999999999g", "must be a number with the unit m or g")]
    [InlineData("--memory 255m", "Use 256m or more")]
    [InlineData("--env SWIM_MEMORY_MIB=2048", "Use --memory instead")]
    [InlineData("--env SWIM_KEYS=secret", "Use --tls instead")]
    [InlineData("--port 0", "--port must be from 1 to 65514")]
    [InlineData("--port 65515", "--port must be from 1 to 65514")]
    [InlineData("--publish 0.0.0.0", "requires --tls")]
    [InlineData("--tls --publish 8080", "is not an IP address")]
    [InlineData("--image ${X}", "is not a valid image name")]
    [InlineData("--build ./missing", "there is no such directory")]
    [InlineData("--worker", "--worker needs a value")]
    [InlineData("--worker a=", "needs a build directory or an image")]
    [InlineData("--worker ./missing", "there is no such directory")]
    [InlineData("--worker .", "has no Dockerfile")]
    [InlineData("--worker Mailer", "neither an existing directory nor a valid image name")]
    [InlineData("--worker Mail=app:1", "use lowercase letters")]
    [InlineData("--worker n17:1", "is reserved for a node")]
    [InlineData("--worker app:1 --worker app:2", "Several workers are named 'app'")]
    [InlineData("--worker-profile extra", "needs at least one --worker")]
    [InlineData("--env SWIM_SLOTS", "must be NAME=VALUE")]
    [InlineData("--env SWIM_ZONE=a", "Use --zones instead")]
    [InlineData("--env A=1 --env A=2", "sets A more than once")]
    public async Task Invalid_options_are_explained(string options, string message)
    {
        var run = await CliRun.OfAsync(["compose", .. Words(options)]);

        Assert.Equal((ExitCode.BadInput, ""), (run.ExitCode, run.Out));
        Assert.Contains(message, run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_image_that_could_be_a_misspelled_directory_gets_a_warning()
    {
        var run = await CliRun.OfAsync(["compose", "--worker", "workers/mailr"]);

        Assert.Equal(ExitCode.Ok, run.ExitCode);
        Assert.Contains("there is no directory 'workers/mailr'", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_file_records_its_command()
    {
        var run = await CliRun.OfAsync(["compose", "--env", "A=it's $5", "--tls", "--nodes=2", "-o", "json"]);

        var yaml = (string?)JsonNode.Parse(run.Out)!["yaml"];
        Assert.Contains("\n#   swim compose --nodes 2 --tls --env 'A=it'\\''s $5'\n", yaml, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_cluster_file_of_the_repository_is_up_to_date()
    {
        var root = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(root.FullName, "Swim.Orchestrator.sln"))) root = root.Parent!;
        var committed = await File.ReadAllLinesAsync(Path.Combine(root.FullName, "docker-compose.cluster.yml"));
        var command = Words(committed[1].TrimStart('#'));

        // The paths are relative to the repository, and a test can't change the current directory of its process.
        var run = await CliRun.OfAsync([.. command.Skip(1).Select(word => word[0] == '.' ? root.FullName + word[1..] : word)]);

        var generated = run.Out.Replace(root.FullName, ".", StringComparison.Ordinal)
            .Replace(root.FullName.Replace('\\', '/'), ".", StringComparison.Ordinal).TrimEnd().Split('\n');
        Assert.True(committed.Skip(2).SequenceEqual(generated.Skip(2)),
            $"Run: ./scripts/swim.sh {string.Join(' ', command.Skip(1))} > docker-compose.cluster.yml\n{run.Error}");
    }

    private static async Task<JsonNode> ResolveAsync(params string[] options)
    {
        var run = await CliRun.OfAsync(["compose", .. options]);
        Assert.Equal((ExitCode.Ok, ""), (run.ExitCode, run.Error));
        var parser = new MergingParser(new Parser(new StringReader(run.Out)));
        return ToJson(new DeserializerBuilder().WithAttemptingUnquotedStringTypeDeserialization().Build().Deserialize(parser))!;
    }

    // The cast fails for a key that YAML reads as something other than a string.
    private static JsonNode? ToJson(object? value) => value switch
    {
        null => null,
        Dictionary<object, object?> map => new JsonObject(map.Select(static e => KeyValuePair.Create((string)e.Key, ToJson(e.Value)))),
        List<object?> list => new JsonArray([.. list.Select(ToJson)]),
        string text => text,
        _ => $"{value.GetType().Name} {value}",
    };

    private static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);

    private static IEnumerable<string> Keys(JsonNode? map) => map!.AsObject().Select(static entry => entry.Key);

    private static IEnumerable<string> Items(JsonNode? list) => list!.AsArray().GetValues<string>();

    private static string? Variable(JsonNode? service, string name) => (string?)service!["environment"]![name];

    private string BuildDirectory(string name)
    {
        var directory = Directory.CreateDirectory(Path.Combine(_folder, name)).FullName;
        File.WriteAllText(Path.Combine(directory, "Dockerfile"), "FROM scratch\n");
        return directory;
    }
}
