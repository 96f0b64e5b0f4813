using System.Globalization;
using System.Text.Encodings.Web;
using GossipCluster.Client;

namespace Shop;

/// <summary>The list of orders for the staff. Each field of its form is optional, and no combination needs an index of its own.</summary>
internal sealed record OrderScreen(HttpRequest Request, string? Search, string? State, string? Least, string? Sort, int Page = 1)
{
    private const int PageSize = 10;
    private const int PagesMax = 1_000;

    public async Task<IResult> ShowAsync(DocumentQuery<Order> orders)
    {
        if (Enum.TryParse<OrderState>(State, out var state)) orders = orders.Where(order => order.State == state);
        if (decimal.TryParse(Least, CultureInfo.InvariantCulture, out var least)) orders = orders.Where(order => order.Total >= least);
        orders = orders.Where(order =>
            SearchText.Of(order.Customer).Matches(Search) || order.Lines.Any(line => SearchText.Of(line.Item).Matches(Search)));
        orders = Sort == "total" ? orders.OrderByDescending(order => order.Total) : orders.OrderByDescending(order => order.Number);

        var counts = await orders.CountByAsync(order => order.State);
        var pageCount = (int)Math.Clamp((counts.Sum(count => count.Value) + PageSize - 1) / PageSize, 1, PagesMax);
        var number = Math.Clamp(Page, 1, pageCount);
        var page = await orders.Skip((number - 1) * PageSize).PageAsync(PageSize);

        var summary = string.Join(", ", counts.Select(count => $"{count.Value} {count.Key}").DefaultIfEmpty("No orders"));
        var links = Enumerable.Range(1, pageCount).Where(other => Math.Abs(other - number) <= 5).Select(other => LinkTo(other, number));
        return Results.Content(
            $"""
            <!DOCTYPE html>
            <html lang="en">
            <title>Orders</title>
            <h1>Orders</h1>
            <form>
              <label>Search <input type="search" name="search" value="{Text(Search)}"></label>
              <label>State <select name="state">{Options(State, "any", "Open", "Shipped")}</select></label>
              <label>Least total <input type="number" step="any" name="least" value="{Text(Least)}"></label>
              <label>Sort by <select name="sort">{Options(Sort, "number", "total")}</select></label>
              <button>Show</button>
            </form>
            <p id="summary">{summary}</p>
            <table>
              <thead><tr><th>Number<th>Customer<th>Items<th>Total<th>State</thead>
              <tbody>{string.Concat(page.Results.Select(found => RowOf(found.Value)))}</tbody>
            </table>
            <nav aria-label="Pages">{string.Join(' ', links)}</nav>
            </html>
            """,
            "text/html; charset=utf-8");
    }

    private static string Text(object? value) => HtmlEncoder.Default.Encode(string.Create(CultureInfo.InvariantCulture, $"{value}"));

    private static string Options(string? chosen, params string[] names) =>
        string.Concat(names.Select(name => $"<option{(name == chosen ? " selected" : null)}>{name}</option>"));

    private static string RowOf(Order order)
    {
        object[] cells = [order.Number, order.Customer, string.Join(", ", order.Lines.Select(line => line.Item)), order.Total, order.State];
        return $"<tr>{string.Concat(cells.Select(cell => $"<td>{Text(cell)}"))}";
    }

    private string LinkTo(int number, int shown)
    {
        var fields = QueryString.Create(Request.Query.Where(field => field.Key != "page")).Add("page", Text(number));
        return number == shown ? $"<b>{number}</b>" : $"<a href=\"{Text(fields)}\">{number}</a>";
    }
}
