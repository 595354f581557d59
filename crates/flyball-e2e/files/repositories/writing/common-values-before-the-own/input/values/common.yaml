team: shop
