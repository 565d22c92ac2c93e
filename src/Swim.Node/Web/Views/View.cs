using System.ComponentModel;
using Microsoft.AspNetCore.Components;

namespace Swim.Node.Web.Views;

/// <summary>The base of the web page's components. They are public only because Razor makes them so, and not for use by programs.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public abstract class View : ComponentBase
{
    [CascadingParameter]
    private protected Page Page { get; set; } = null!;

    /// <summary>There on every page but that of the login.</summary>
    private protected Visit Visit => Page.Visit!;

    private protected PageClock Clock => Visit.Clock;

    /// <summary>This screen, without a dialog.</summary>
    private protected PageAddress Here => field ??= Visit.Address.Plain;

    /// <summary>The value of <c>aria-current</c>; null leaves the attribute out.</summary>
    private protected static string? Current(bool isCurrent) => isCurrent ? "true" : null;
}
