using System.Text.RegularExpressions;
using Swim.Core.Tests.Tidy;
using Xunit;

namespace Swim.Node.Tests.Tidy;

/// <summary>The folders of the node have an order, and the code of each uses only those before it.</summary>
[Trait("Needs", "Linux")]
[Trait("Speed", "Long"), Trait("Runs", "Always")]
public sealed partial class LayersTests
{
    private static readonly string[] Order =
    [
        "Platform", "Disk", "Encryption", "Documents", "Schemas", "Secrets", "Schedules", "Configuration", "Observability", "Drawing", "Trust",
        "Transport", "Workers", "Hosting", "Calls", "Http", "Security", "Serving", "Grpc", "Mcp", "Pools", "Api", "Web", "Startup",
        "Embedding",
    ];

    private static readonly Layers Node = new("src/Swim.Node", Order, hasProtos: true);

    [Fact]
    public void Every_folder_has_its_place_in_the_order() => Assert.Equal(Order.Order(StringComparer.Ordinal), Node.Folders);

    [Fact]
    public void No_folder_uses_a_later_one()
    {
        var faults = Node.Faults().ToList();
        Assert.True(faults.Count == 0, string.Join('\n', faults));
    }

    [Theory]
    [InlineData("Swim.Node.Hosting.StateLoop loop;", "uses src/Swim.Node/Hosting/StateLoop.cs")]
    [InlineData("object Of(Task<NodeHost> host) => host.ContinueWith(done => done.Result.Parts.State.Loop);", "Hosting/StateLoop.cs")]
    [InlineData("Unknown value;", "CS0246")]
    public void A_use_of_a_later_folder_is_found_and_so_is_a_name_that_is_not_resolved(string member, string fault) => Assert.Contains(
        Node.FaultsOf("Disk/Planted.cs", $"namespace Swim.Node.Disk; class Planted {{ {member} }}"),
        found => found.Contains(fault, StringComparison.Ordinal));

    [Fact]
    public void Only_folders_named_Platform_call_the_C_library_or_read_proc()
    {
        var files = Repository.Files("src", ".cs").Where(static file => PlatformCall().IsMatch(Repository.Read(file)));
        Assert.Equal(["src/Swim.Cli/Platform", "src/Swim.Node/Platform"], files.Select(Path.GetDirectoryName).Distinct());
    }

    [GeneratedRegex(@"\b(DllImport|LibraryImport|NativeLibrary)|[""\s]/(proc|sys)\b")]
    private static partial Regex PlatformCall();
}
