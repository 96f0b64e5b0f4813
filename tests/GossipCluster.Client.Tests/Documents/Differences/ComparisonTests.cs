using static GossipCluster.Client.Tests.Documents.Differences.Jobs;

namespace GossipCluster.Client.Tests.Documents.Differences;

public sealed class ComparisonTests
{
    private const string Euros = "{'price':{'amount':1,'currency':'EUR','x':9}}";
    private const string Ten = "{'discount':{'kind':'fixed','value':10,'x':9}}";

    [Fact]
    public void A_scalar_is_checked_locally_as_it_is_stored() => Assert.Equal(
        "set:{/Stock:4},expect:{/Stock:5},local:true",
        Sent("{'Stock':'5'}", job => job.Stock--));

    [Fact]
    public void An_assigned_object_is_checked_whole_and_a_mutated_one_by_member()
    {
        Assert.Equal(
            "set:{/first/id:2},expect:{/first:{id:1,done:false}},local:true",
            Sent("{'first':{'id':1,'done':false}}", job => job.First = new() { Id = 2 }));
        Assert.Equal(
            "set:{/first/id:2},expect:{/first/id:1},local:true",
            Sent("{'first':{'id':1,'done':false}}", job => job.First!.Id = 2));
    }

    [Fact]
    public void A_replacement_keeps_what_was_left_alone_unless_it_is_another_object()
    {
        Assert.Equal("replace:{/price:{amount:2,currency:JPY}}", Steps(Euros, job => job.Price = new(2, "JPY")));
        Assert.Equal(
            "replace:{/size:{Width:0.123456789012,height:2}}",
            Steps("{'size':{'Width':0.123456789012,'height':1}}", job => job.Size = job.Size! with { Height = 2 }));
        Assert.Equal("replace:{/discount:{kind:percent,value:10}}", Steps(Ten, job => job.Discount = new Percent(10)));
    }

    [Fact]
    public void A_longer_list_or_a_single_member_makes_no_replacement()
    {
        Assert.Equal(
            "append:{/cart/items:[b]},set:{/cart/version:2}",
            Steps("{'cart':{'items':['a'],'version':1}}", job => job.Cart = new([.. job.Cart!.Items, "b"], 2)));
        Assert.Equal(
            "append:{/items:[b]}",
            Sent(Edit<Cart>("{'items':['a'],'version':1}", cart => cart with { Items = [.. cart.Items, "b"] })));
        Assert.Equal("set:{/discount/value:90}", Steps(Ten, job => job.Discount = new Fixed(90)));
    }

    [Fact]
    public void The_root_is_replaced_only_by_another_kind()
    {
        Assert.Equal(
            "set:{/amount:2,/currency:JPY}",
            Sent(Edit<Money>("{'amount':1,'currency':'EUR'}", _ => new(2, "JPY")), EditMode.LaterWins));
        Assert.Equal(
            "replace:{:{kind:percent,value:1}},expect:{:{kind:fixed,value:1}},local:true",
            Sent(Edit<Discount>("{'kind':'fixed','value':1}", _ => new Percent(1))));
    }

    [Fact]
    public void A_first_object_needs_a_majority_only_in_place_of_a_stored_null()
    {
        Assert.Equal(
            "replace:{/prices/a:{amount:1,currency:EUR}},expect_missing:[/prices/a],local:true",
            Sent("{'prices':{}}", job => job.Prices!["a"] = new(1, "EUR")));
        Assert.Equal(
            "replace:{/price:{amount:1,currency:EUR}},expect:{/price:null}",
            Sent("{'price':null}", job => job.Price = new(1, "EUR")));
    }

    [Fact]
    public void Sums_become_increments_without_a_check()
    {
        Assert.Equal("increment:{/hours:1.5}", Sent("{'hours':2}", job => job.Hours += 1.5m));
        Assert.Equal("increment:{/votes/a:1}", Sent("{'votes':{}}", job => job.Votes!["a"] = 1));
        Assert.Equal("increment:{/spot/visits:2}", Sent("{'spot':{'x':1,'visits':1}}", job => job.Spot = new(1, 3)));
    }

    [Fact]
    public void A_sum_is_assigned_only_if_no_increment_gives_it()
    {
        Assert.Equal("default:{/hours:0},increment:{/hours:1}", Uploaded("{'hours':null}", job => job.Hours = 1));
        Assert.Equal("set:{/hours:79228162514264337593543950335}", Steps("{'hours':1}", job => job.Hours = decimal.MaxValue));
    }

    [Fact]
    public void An_edit_stores_constant_defaults_and_repairs_computed_members() => Assert.Equal(
        "default:{/net:10},set:{/isLarge:false},expect:{:{isLarge:true}},local:true",
        Sent(Edit<Bill>("{'isLarge':true}", bill => bill)));

    [Fact]
    public void A_computed_member_makes_an_edit_check_the_document() => Assert.Equal(
        "set:{/net:2},expect:{:{isLarge:false,net:1}},local:true",
        Sent(Edit("{'isLarge':false,'net':1}", ObjectEdit.InPlace<Bill>(bill => bill.Net++))));

    [Fact]
    public void A_device_guards_assigned_objects_but_no_other_scalars()
    {
        Assert.Equal("set:{/stock:4}", Uploaded("{'stock':5}", job => job.Stock--));
        Assert.Equal(
            "set:{/discount/value:90},expect:{/discount/value:10,/discount/kind:fixed}",
            Uploaded(Ten, job => job.Discount = new Fixed(90)));
        Assert.Equal(
            "set:{/price:{amount:2,currency:JPY}},expect:{/price:{amount:1,currency:EUR,x:9}}",
            Uploaded(Euros, job => job.Price = new(2, "JPY")));
    }

    [Fact]
    public void Older_rules_see_the_steps_and_paths_that_they_know()
    {
        Assert.Equal(
            "set:{/price/amount:2,/price/currency:JPY},expect:{/price:{amount:1,currency:EUR,x:9}}",
            Uploaded(Euros, job => job.Price = new(2, "JPY"), StepForm.Older));
        Assert.Equal("set:{/first/id:2}", Uploaded("{'first':{'id':1}}", job => job.First!.Id = 2, StepForm.Older));
        Assert.Equal("set:{/hours:2},expect:{/hours:1}", Uploaded("{'hours':1}", job => job.Hours++, StepForm.Older));
    }

    [Fact]
    public void A_first_object_merges_from_its_defaults_unless_it_has_values_of_its_own()
    {
        Assert.Equal(
            "default:{/van:{driver:null,stock:10}},increment:{/van/stock:-1}",
            Uploaded("{}", job => (job.Van ??= new()).Stock--));
        Assert.Equal("set:{/van:{driver:ann,stock:10}},expect_missing:[/van]", Uploaded("{}", job => job.Van = new() { Driver = "ann" }));
    }

    [Fact]
    public void A_default_with_entries_is_checked_whole_and_a_version_gets_no_default()
    {
        Assert.Equal(
            "default:{/counts:{tea:5}},set:{/counts/tea:6},expect_missing:[/counts],local:true",
            SentFor("{}", pantry => pantry.Counts["tea"]++));
    }

    [Fact]
    public void An_object_that_is_stored_as_another_kind_gets_no_defaults()
    {
        Assert.Equal("set:{/version:2},expect_missing:[/version],local:true", SentFor("{'$type':'cellar'}", pantry => pantry.Version = 2));
    }

    [Fact]
    public void A_dictionary_that_ignores_case_has_one_entry_for_all_spellings()
    {
        Assert.Equal("set:{/counts/a:1},expect:{/counts:{}},local:true", SentFor("{'counts':{}}", pantry => pantry.Counts["a"] = 1));
        Assert.Equal(
            "set:{/counts/a:3},expect:{/counts/a:2},local:true",
            SentFor("{'counts':{'A':1,'a':2}}", pantry => pantry.Counts["A"]++));
        Assert.Equal(
            "remove:[/counts/a,/counts/A],expect:{/counts:{A:1,a:2}},local:true",
            SentFor("{'counts':{'A':1,'a':2}}", pantry => pantry.Counts.Remove("a")));
    }

    [Fact]
    public void Taking_an_element_from_a_whole_object_decides()
    {
        Assert.Equal(
            "replace:{/sealed:{items:[],version:1}},expect:{/sealed:{items:[a],version:1}}",
            Sent("{'sealed':{'items':['a'],'version':1}}", job => job.Sealed = new([], 1)));
    }

    [Fact]
    public void A_sum_that_is_no_number_is_refused()
    {
        var refused = Assert.Throws<InvalidOperationException>(() => Sent("{}", job => job.Time = DateTime.UnixEpoch));

        Assert.StartsWith("/time has [Sum]", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_sum_in_place_of_a_null_starts_from_a_default() => Assert.Equal(
        "default:{/hours:0},increment:{/hours:1},first_primary:true,expect:{/hours:null},local:true",
        Sent("{'hours':null}", job => job.Hours = 1));

    [Fact]
    public void An_edit_of_another_member_does_not_store_the_entries_of_a_default() =>
        Assert.Equal("set:{/version:2},expect:{/version:1},local:true", SentFor("{'version':1}", pantry => pantry.Version++));

    private static string SentFor(string stored, Action<Pantry> edit) => Sent(Edit(stored, ObjectEdit.InPlace(edit)));
}
