using System.Drawing;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Xml.Linq;
using Xunit;

namespace Swim.Node.Tests.Language;

[Collection(nameof(TwoNodes))]
public sealed class GraphTests(TwoNodes nodes)
{
    private static readonly XNamespace Svg = "http://www.w3.org/2000/svg";

    [Fact]
    public async Task A_trace_folds_a_loop_and_keeps_its_failed_element()
    {
        var run = await nodes.RunAsync("""
            tasks:
              - id: all
                foreach: ${{ range(30) }}
                tasks:
                  - { id: a, tool: "builtin:echo", capabilities: [files], arguments: { value: $ITEM } }
                  - { id: b, tool: "builtin:echo", arguments: { value: "${{ 1 / ($OUTPUT[a] - 17) }}" } }
            """, space: "drawn");
        var text = await nodes.PrintAsync("graph", "@latest", "--namespace", "drawn", "--elements", "2");
        Assert.Matches(@"\| 1 a\.17 +SUCCEEDED +[.#]{20}  builtin:echo on files; at .+ for ", text);
        Assert.Matches(@"\| 2 b\.17 +a\.17 +FAILED .+EXPRESSION_FAILED", text);
        Assert.Matches(@"\(56 more\) +56 SUCCEEDED", text);
        var whole = await nodes.PrintAsync("graph", run.WorkflowId, "--namespace", "drawn", "--elements", "30", "-o", "json");
        Assert.Equal(60, JsonNode.Parse(whole)!["tasks"]![0]!["tasks"]!.AsArray().Count);
    }

    [Fact]
    public async Task Text_of_users_stays_text()
    {
        var run = await nodes.RunAsync(
            "name: <b>\"\ntasks: [{ id: node, tool: 'builtin:fail', arguments: { code: E, message: $INPUT } }]",
            JsonSerializer.Serialize("</text>&lt; \"];\\N\n\u001b[2J\uFFFF日本\\"));
        var picture = XElement.Parse(await nodes.PrintAsync("graph", run.WorkflowId, "--as", "svg"));
        Assert.Equal("E: </text>&lt; \"];\\N \uFFFD[2J\uFFFD日本\\", picture.Descendants(Svg + "text").Last().Value);
        var dot = await nodes.PrintAsync("graph", run.WorkflowId, "--as", "dot");
        Assert.Contains("E: </text>&amp;lt; \\\"];\\\\N \uFFFD[2J\uFFFD日本\\\\\\l\"", dot);
        Assert.DoesNotContain('\u001b', await nodes.PrintAsync("graph", run.WorkflowId));
    }

    [Theory]
    [InlineData("wide", 1_002)]
    [InlineData("deep", 1_000)]
    [InlineData("tangled", 60)]
    [Trait("Speed", "Long")]
    public async Task A_picture_has_exactly_the_dependencies_and_nothing_covers_a_box(string shape, int count)
    {
        var random = new Random(count);
        var after = Enumerable.Range(0, count).Select(int[] (task) => shape switch
        {
            _ when task == 0 => [],
            "wide" => task < count - 1 ? [0] : [.. Enumerable.Range(1, task - 1)],
            "deep" => [task - 1],
            _ => [.. Enumerable.Range(0, random.Next(4)).Select(_ => random.Next(task)).Distinct().Order()],
        }).ToList();
        var file = Save(after);
        Assert.Equal(count + 2, (await nodes.PrintAsync("graph", file)).Count(static unit => unit == '\n'));
        Assert.Equal(after.Sum(static one => one.Length), (await nodes.PrintAsync("graph", file, "--as", "dot")).Split("->").Length - 1);
        Assert.Equal(after, ReadBack(XElement.Parse(await nodes.PrintAsync("graph", file, "--as", "svg")).Element(Svg + "g")!));
    }

    [Theory]
    [InlineData("--as svg", "limited to 4000 tasks")]
    [InlineData("--as png", "use text, dot or svg")]
    [InlineData("--as dot -o json", "cannot be combined")]
    [InlineData("--elements -1", "--elements")]
    public async Task What_cannot_be_drawn_is_refused_before_anything_is_printed(string options, string says)
    {
        var (code, printed, error) = await nodes.SwimAsync(["graph", Save(Enumerable.Repeat<int[]>([], 4_001)), .. options.Split(' ')]);
        Assert.Equal((2, ""), (code, printed));
        Assert.Contains(says, error);
    }

    // Follows the lines upwards from each box, as a reader would.
    private static List<int[]> ReadBack(XElement picture)
    {
        var boxes = picture.Elements(Svg + "g").Select(BoxOf).ToList();
        var lines = picture.Elements(Svg + "path").Select(static path => Numbers(path, "d")).ToList();
        Assert.All(boxes, box => Assert.Equal(1, boxes.Count(box.IntersectsWith)));
        Assert.All(lines, static line => Assert.True(line[1] < line[^1]));
        Assert.DoesNotContain(lines, line => boxes.Exists(Rectangle.FromLTRB(line[0], line[1], line[0] + 1, line[^1]).IntersectsWith));
        var starts = lines.ToLookup(static line => (line[^3], line[^1]), static line => (line[0], line[1]));
        var exits = boxes.Index().ToDictionary(static box => (box.Item.X + box.Item.Width / 2, box.Item.Bottom), static box => box.Index);
        return boxes.ConvertAll(box => Above((box.X + box.Width / 2, box.Y)).Order().ToArray());

        IEnumerable<int> Above((int, int) end) => starts[end].SelectMany(at => exits.TryGetValue(at, out var box) ? [box] : Above(at));
    }

    private static Rectangle BoxOf(XElement group)
    {
        var (corner, frame) = (Numbers(group, "transform"), group.Element(Svg + "rect")!);
        return new Rectangle(corner[0], corner[1], Numbers(frame, "width")[0], Numbers(frame, "height")[0]);
    }

    private static int[] Numbers(XElement element, string attribute) => Array.ConvertAll(
        element.Attribute(attribute)!.Value.Split(["translate(", ")", "M", "V", "C", " "], StringSplitOptions.RemoveEmptyEntries),
        static digits => int.Parse(digits, CultureInfo.InvariantCulture));

    private string Save(IEnumerable<int[]> after) => nodes.Save("graph.json", JsonSerializer.Serialize(new
    {
        tasks = after.Select(static (others, at) =>
            new { id = $"t{at}", tool = "a:" + new string('b', 1 + at % 30), depends_on = others.Select(static other => $"t{other}") }),
    }));
}
