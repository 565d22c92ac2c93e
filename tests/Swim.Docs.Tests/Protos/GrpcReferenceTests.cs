using System.Text.RegularExpressions;
using Google.Protobuf.Reflection;
using Swim.Core.Tests.Tidy;
using Swim.Node.Http;
using Xunit;

namespace Swim.Docs.Tests.Protos;

/// <summary>Checks that the gRPC reference matches the public protos. With SWIM_APPROVE=1, the tests regenerate the page.</summary>
public sealed partial class GrpcReferenceTests
{
    private const string PagePath = "docs/reference/grpc.md";

    // In the order of the page.
    private static readonly string[] FileNames = ["workflows", "schedules", "workers", "namespaces", "cluster"];

    private readonly List<FileDescriptor> _files =
        [.. new ProtoComments().Files.OrderBy(static file => Array.IndexOf(FileNames, Path.GetFileNameWithoutExtension(file.Name)))];

    [Fact]
    public void The_page_is_up_to_date()
    {
        var page = new GrpcReference(_files).Write();
        if (Environment.GetEnvironmentVariable("SWIM_APPROVE") == "1") File.WriteAllText(Path.Combine(Repository.Root, PagePath), page);

        Assert.True(page == Repository.Read(PagePath).ReplaceLineEndings("\n"),
            $"{PagePath} doesn't match the protos. Run: SWIM_APPROVE=1 ./scripts/test.sh Swim.Docs.Tests --filter GrpcReference");
    }

    [Fact]
    public void Only_the_protocol_between_nodes_is_left_out() => Assert.Equal(
        ["peer.proto"],
        Repository.Files("protos/swim", ".proto").Select(Path.GetFileName).Except(_files.Select(static f => Path.GetFileName(f.Name))));

    [Fact]
    public void Every_link_within_the_page_leads_to_exactly_one_heading()
    {
        var page = new GrpcReference(_files).Write();
        var headings = Heading().Matches(page).ToLookup(
            static found => found.Value.Replace(".", "", StringComparison.Ordinal), StringComparer.OrdinalIgnoreCase);
        var targets = LinkTarget().Matches(page).Select(static found => found.Value).ToList();

        Assert.Contains("enqueuejobrequest", targets);
        Assert.Equal([], targets.Where(target => headings[target].Count() != 1));
    }

    [Fact]
    public void Comments_are_escaped_and_pages_are_linked() => Assert.Equal(
        """
        "\*" or a\|`x*`. See [docs/guide/jobs.md](../guide/jobs.md).
        """,
        GrpcReference.Cell(["\"*\" or a|`x*`.", "See docs/guide/jobs.md."]));

    [GeneratedRegex("(?<=^#+ ).+", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"(?<=\]\(#)[^)]+")]
    private static partial Regex LinkTarget();
}
